import { Fragment, h } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { PageHead } from '../../parts/layout.js';
import { ColumnsStep } from './columns.js';
import { FileStep } from './file.js';
import { MirrorStep } from './mirror.js';
import { RowsStep } from './rows.js';
import { SourceStep } from './source.js';
import { StatementsStep } from './statements.js';
import { NO_SOURCE } from './topic-queries.js';
import { TopicStep } from './topics.js';

const TOPIC_STEPS = ['Source', 'Topic', 'Columns', 'Statements', 'Rows'];
const MIRROR_STEPS = ['Source', 'Topic', 'Database'];
const FILE_STEPS = ['Source', 'File', 'Rows'];

/**
 * All that the steps have found. Each step needs what those before it have added.
 * @typedef {object} Progress
 * @property {string} step
 * @property {File} [file]
 * @property {import('./topics.js').Topic[]} [topics]
 * @property {string} [topic]
 * @property {import('./topic-queries.js').Choices} [choices]
 * @property {import('./proposal.js').Proposal} [proposal]
 * @property {import('./rows.js').Outcome} [outcome]
 * @property {boolean} [isBegun] something was created, so the earlier steps no longer hold
 */

export function Page() {
  const [source, setSource] = useState(NO_SOURCE);
  const [progress, setProgress] = useState(/** @type {Progress} */ ({ step: 'Source' }));
  const advance = (/** @type {Partial<Progress>} */ more) => setProgress((before) => ({ ...before, ...more }));
  const onCreated = (/** @type {import('./rows.js').Outcome} */ outcome) =>
    advance({ step: 'Rows', outcome, isBegun: true });
  const { step, file, topics, topic, choices, proposal, outcome, isBegun } = progress;
  const steps = file ? FILE_STEPS : step === 'Database' ? MIRROR_STEPS : TOPIC_STEPS;
  const reached = steps.indexOf(step);

  // The button that had the focus is gone with its step.
  const body = useRef(/** @type {HTMLDivElement | null} */ (null));
  useEffect(() => {
    (body.current?.querySelector(/** @type {'input'} */ ('[type=search]')) ?? body.current)?.focus({
      preventScroll: true,
    });
    scrollTo(0, 0);
  }, [step]);

  return h(
    Fragment,
    null,
    h(
      PageHead,
      {
        title: file ? 'Load a file' : 'New pipeline',
        about:
          file?.name ??
          (steps === TOPIC_STEPS && reached > 1 ? `From the topic ${topic}` : 'From a topic or a file to a table'),
      },
      h(
        'ol',
        { class: 'steps', 'aria-label': 'Steps' },
        steps.map((name, at) =>
          h(
            'li',
            { class: at < reached ? 'passed' : undefined, 'aria-current': at === reached ? 'step' : undefined },
            h(
              'button',
              {
                type: 'button',
                class: 'quiet',
                disabled: at >= reached || (isBegun && at > 0),
                onClick: () => (at === 0 ? setProgress({ step: name }) : advance({ step: name })),
              },
              name,
            ),
          ),
        ),
      ),
    ),
    h(
      'div',
      { class: 'stack step', ref: body, tabIndex: -1 },
      step === 'Source' &&
        h(SourceStep, {
          source,
          onChange: setSource,
          onTopics: (found) => setProgress({ step: 'Topic', topics: found }),
          onFile: (dropped) => setProgress({ step: 'File', file: dropped }),
        }),
      step === 'Topic' &&
        topics &&
        h(TopicStep, {
          topics,
          onChoose: (name) => advance({ step: 'Columns', topic: name, choices: undefined }),
          onMirror: () => advance({ step: 'Database' }),
        }),
      step === 'Database' && topics && h(MirrorStep, { source, topics }),
      step === 'Columns' &&
        topic &&
        h(ColumnsStep, {
          source,
          topic,
          earlier: choices,
          onAccept: (chosen, proposed) => advance({ step: 'Statements', choices: chosen, proposal: proposed }),
        }),
      step === 'Statements' &&
        proposal &&
        h(StatementsStep, { proposal, onProgress: () => advance({ isBegun: true }), onCreated }),
      step === 'File' && file && h(FileStep, { file, onLoaded: onCreated }),
      step === 'Rows' && outcome && h(RowsStep, { outcome }),
    ),
  );
}
