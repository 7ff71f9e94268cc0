// The step in which all topics of a database become its mirror.
import { Fragment, h } from 'preact';
import { useState } from 'preact/hooks';
import { go } from '../../app/address.js';
import { query } from '../../node/query.js';
import { useLoad } from '../../node/use-query.js';
import { Button, Card, Code, Field } from '../../parts/layout.js';
import { Script } from '../../parts/script.js';
import { Failure } from '../../parts/states.js';
import { proposalOf } from './proposal.js';
import { TargetFields } from './target.js';
import { hasLake, NO_CHOICES, proposalQuery, TARGETS } from './topic-queries.js';

/**
 * Debezium names a topic prefix.schema.table. This is the beginning that most topics have.
 * @param {import('./topics.js').Topic[]} topics
 */
function likelyPattern(topics) {
  const patterns = topics.map(({ topic }) => topic.replace(/[^.]*$/, '*')).filter((pattern) => pattern !== '*');
  const counts = new Map();
  for (const pattern of patterns) {
    counts.set(pattern, (counts.get(pattern) ?? 0) + 1);
  }
  return patterns.sort((one, other) => counts.get(other) - counts.get(one))[0] ?? 'shop.public.*';
}

/** @param {{source: import('./topic-queries.js').Source, topics: import('./topics.js').Topic[]}} props */
export function MirrorStep({ source, topics }) {
  const [typed, setTyped] = useState({ ...NO_CHOICES, pattern: likelyPattern(topics) });
  const [tried, setTried] = useState(typed);
  const { data: proposal, error } = useLoad(
    async (signal) => {
      const { pattern, ...choices } = tried;
      const topic = pattern.includes('*') ? pattern : `${pattern}*`;
      return proposalOf(await query(proposalQuery(source, topic, choices), { signal }));
    },
    [tried],
  );
  const bound = (/** @type {keyof typeof typed} */ key) => ({
    value: typed[key],
    onInput: (/** @type {string} */ value) => setTyped({ ...typed, [key]: value }),
  });
  /** @param {Event} event */
  function onSubmit(event) {
    event.preventDefault();
    setTried(typed);
  }
  const isTried = typed === tried;
  return h(
    Fragment,
    null,
    h(
      'form',
      { class: 'card stack', onSubmit },
      h(Field, {
        label: 'Topics',
        hint: '* stands for any text. Each such topic becomes a table.',
        ...bound('pattern'),
      }),
      h(Field, { label: 'Database', placeholder: 'The first word of the topics', ...bound('database') }),
      h(Field, { label: 'Schema registry', placeholder: 'Only for Avro', ...bound('registry') }),
      h(Field, {
        label: 'Source connection',
        hint: 'A named collection with a read-only login for PostgreSQL or MySQL. With it, the mirror verifies itself.',
        placeholder: 'None',
        ...bound('connection'),
      }),
      h(TargetFields, { choices: typed, targets: [TARGETS.table, TARGETS.both], bound }),
      !isTried &&
        h(
          'div',
          { class: 'row' },
          h(
            Button,
            { kind: 'primary', type: 'submit', disabled: hasLake(typed) && !typed.lake.trim() },
            'Show the statement',
          ),
        ),
    ),
    error && h(Failure, { error }),
    proposal &&
      isTried &&
      h(
        Card,
        null,
        h(
          Script,
          {
            key: proposal.statements.map(({ value }) => value).join(),
            statements: proposal.statements.map(({ name, value, reason }) => ({
              title: name === 'database' ? 'The database' : 'The keys of the lake',
              sql: value,
              reason,
            })),
            verb: 'Create the mirror',
            onDone: () => go('mirrors'),
          },
          h(
            'small',
            { class: 'muted' },
            `Such topics with messages now: ${proposal.facts.accepted}. ${proposal.remarks.join(' ')}`,
          ),
          proposal.facts.connector &&
            h(
              'small',
              { class: 'muted' },
              'Besides its connection and topic.prefix, the connector needs these settings:',
            ),
          proposal.facts.connector && h(Code, { text: proposal.facts.connector }),
        ),
      ),
  );
}
