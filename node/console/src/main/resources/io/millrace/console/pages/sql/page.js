import { Fragment, h } from 'preact';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { handedSql } from '../../app/address.js';
import { useSignal } from '../../app/signal.js';
import { session } from '../../node/session.js';
import { Button, PageHead } from '../../parts/layout.js';
import { Empty } from '../../parts/states.js';
import { Editor } from './editor.js';
import { HistoryDialog } from './history-dialog.js';
import { remember } from './history.js';
import { Outcomes } from './outcomes.js';
import { cancel, runAll, runs } from './runs.js';
import { placeOfError } from './statements.js';

const EXAMPLES = {
  Tables:
    "SELECT database, name, engine, total_rows\nFROM system.tables\nWHERE lower(database) NOT IN ('system', 'information_schema')",
  'Slowest queries':
    "SELECT query_duration_ms, read_rows, query\nFROM system.query_log\nWHERE type = 'QueryFinish'\nORDER BY query_duration_ms DESC\nLIMIT 20",
};

/** The editor's text while another page is shown. It may hold a secret, so it is only in memory. */
let draft = { user: '', text: '' };

/** @param {{params: URLSearchParams}} props */
export function Page({ params }) {
  const place = useRef(/** @type {HTMLDivElement | null} */ (null));
  const editor = useRef(/** @type {Editor | null} */ (null));
  const [view, setView] = useState('Table');
  const [showsHistory, showHistory] = useState(false);
  const latest = useSignal(runs);
  const isRunning = latest.some(({ state }) => state === 'running');
  const run = () => editor.current && runChosen(editor.current);

  useLayoutEffect(() => {
    const user = session.value?.user ?? '';
    const made = new Editor(/** @type {HTMLElement} */ (place.current), draft.user === user ? draft.text : '', run);
    editor.current = made;
    return () => {
      draft = { user, text: made.text };
      editor.current = null;
      made.close();
    };
  }, []);
  useEffect(() => {
    const handed = handedSql.value;
    const text = handed?.text ?? params.get('query');
    handedSql.set(null);
    if (text !== null) {
      editor.current?.replace(text);
      setView((handed ? handed.chart : params.get('view') === 'chart') ? 'Chart' : 'Table');
    }
    if (handed?.run) {
      void run();
    }
  }, [params]);

  /** @param {string} text */
  const put = (text) => {
    showHistory(false);
    editor.current?.replace(text);
  };
  const examples = Object.entries(EXAMPLES).map(([name, text]) => h(Button, { onClick: () => put(text) }, name));
  return h(
    Fragment,
    null,
    h(PageHead, { title: 'SQL' }, h(Button, { icon: 'history', onClick: () => showHistory(true) }, 'History')),
    h(
      'div',
      { class: 'card flush editor' },
      h('div', { ref: place }),
      h(
        'footer',
        { class: 'row' },
        isRunning
          ? h(Button, { icon: 'stop', onClick: cancel }, 'Cancel')
          : h(Button, { kind: 'primary', icon: 'play', onClick: run }, 'Run'),
        h(
          'small',
          { class: 'muted' },
          `${navigator.userAgent.includes('Mac') ? '⌘' : 'Ctrl'}+Enter runs the selection, or all statements`,
        ),
      ),
    ),
    latest.length > 0
      ? h(Outcomes, { runs: latest, view, onView: setView })
      : h(
          Empty,
          { icon: 'sql', title: 'Results appear here', action: h('div', { class: 'row' }, examples) },
          'Write a query, or begin with one of these.',
        ),
    showsHistory && h(HistoryDialog, { onChoose: put, onClose: () => showHistory(false) }),
  );
}

/** @param {Editor} editor */
async function runChosen(editor) {
  const { text, statements } = editor.chosen();
  if (statements.length === 0 || runs.value.some(({ state }) => state === 'running')) {
    return;
  }
  const whole = editor.text;
  editor.markFault(null);
  const ending = runAll(statements);
  remember(text);
  await ending;
  if (
    statements.some((statement) =>
      /^(?:CREATE|DROP|ALTER|RENAME|ATTACH|DETACH|UNDROP|RESTORE|REBUILD)\b/i.test(statement.text),
    )
  ) {
    editor.forgetNames();
  }
  const failed = runs.value.find(({ error }) => error);
  if (failed?.error && editor.text === whole) {
    editor.markFault(placeOfError(failed.statement, failed.error.message) ?? null);
  }
}
