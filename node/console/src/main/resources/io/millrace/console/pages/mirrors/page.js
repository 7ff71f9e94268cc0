// The tables of all mirrors, with what they have followed and what they ask.
import { Fragment, h } from 'preact';
import { useState } from 'preact/hooks';
import { link } from '../../app/address.js';
import { query } from '../../node/query.js';
import { quoteTable } from '../../node/quote.js';
import { useQuery } from '../../node/use-query.js';
import { Confirm, Dialog } from '../../parts/dialog.js';
import { Badge, Button, Card, Code, PageHead } from '../../parts/layout.js';
import { Empty, Loaded } from '../../parts/states.js';
import { Table } from '../../parts/table.js';
import { ago, count, counted } from '../../text/format.js';

const MIRRORS = `SELECT database, table, database || '.' || table AS name, topic, kafka_table, key, state, snapshot, lag_messages,
    dead_letters_waiting, missing_rows, question, answers, problem, error,
    arrayMap(time -> toUnixTimestamp(time), changes.time) AS times, changes.text AS texts,
    verdict, toUnixTimestamp(last_equal_at) AS equal_at, verifying_rows, findings, example_keys, notes,
    toUnixTimestamp(lake_as_of) AS lake_at, lake_error
  FROM system.mirrors ORDER BY question = '' AND state != 'failing', database, table, topic`;

/**
 * @typedef {object} Mirror
 * @property {string} database
 * @property {string} name
 * @property {string} topic
 * @property {string} kafka_table
 * @property {string[]} key
 * @property {string} state
 * @property {number} missing_rows
 * @property {string} question
 * @property {string[]} answers statements
 * @property {string} problem
 * @property {string} error
 * @property {number[]} times
 * @property {string[]} texts
 * @property {string} verdict empty without a connection to the source
 * @property {number | null} equal_at
 * @property {number | null} verifying_rows
 * @property {string} findings
 * @property {string[]} example_keys
 * @property {string[]} notes
 * @property {string} table
 * @property {number | null} lake_at
 * @property {string} lake_error
 */

/** @type {Record<string, import('../../parts/layout.js').Tone>} */
const TONES = { running: 'good', starting: 'info', changing: 'info', behind: 'warn', paused: 'warn', question: 'warn' };

/** @type {Record<string, import('../../parts/layout.js').Tone>} */
const VERDICT_TONES = { equal: 'good', repaired: 'good', differs: 'bad' };

/** @param {Mirror} mirror */
function verdictOf({ verdict, equal_at, verifying_rows }) {
  const lastEqual = equal_at ? `${verdict === 'equal' ? '' : 'last equal '}${ago(equal_at)}` : '';
  const detail = verifying_rows === null ? lastEqual : `verifying, ${counted(verifying_rows, 'row')} so far`;
  return verdict === ''
    ? '–'
    : h(
        Fragment,
        null,
        h(Badge, { tone: VERDICT_TONES[verdict] ?? 'info' }, verdict),
        ' ',
        h('small', { class: 'muted' }, detail),
      );
}

/** @type {import('../../parts/table.js').Column[]} */
const COLUMNS = [
  { title: 'Table', cell: (row) => h('strong', null, row.name), sortBy: (row) => row.name },
  {
    title: 'State',
    cell: (row) => h(Badge, { tone: TONES[row.state] ?? 'bad' }, row.state),
    sortBy: (row) => row.state,
  },
  {
    title: 'Snapshot',
    cell: (row) =>
      ['missed', 'owed'].includes(row.snapshot) ? h(Badge, { tone: 'warn' }, row.snapshot) : row.snapshot,
    sortBy: (row) => row.snapshot,
  },
  { title: 'Against its source', cell: (row) => verdictOf(/** @type {Mirror} */ (row)), sortBy: (row) => row.verdict },
  {
    title: 'Lag',
    isNumber: true,
    cell: (row) => (row.lag_messages === null ? '–' : count(row.lag_messages)),
    sortBy: (row) => row.lag_messages,
  },
  {
    title: 'Dead letters',
    isNumber: true,
    cell: (row) => (row.dead_letters_waiting ? count(row.dead_letters_waiting) : '–'),
    sortBy: (row) => row.dead_letters_waiting,
  },
  { title: 'Last change', cell: (row) => h('span', { class: 'muted' }, row.texts.at(-1) ?? '–') },
];

/** @type {import('../../parts/table.js').Column} */
const LAKE = {
  title: 'In the lake',
  cell: (row) => (row.lake_error ? h(Badge, { tone: 'bad' }, 'failing') : row.lake_at ? ago(row.lake_at) : '–'),
  sortBy: (row) => row.lake_at,
};

/** @param {Mirror[]} mirrors */
const columnsFor = (mirrors) =>
  mirrors.some(({ lake_at, lake_error }) => lake_at || lake_error) ? COLUMNS.toSpliced(-1, 0, LAKE) : COLUMNS;

export function Page() {
  const load = useQuery(MIRRORS, { everyMs: 3000 });
  const [opened, open] = useState(/** @type {Mirror | null} */ (null));
  const [statement, choose] = useState('');
  /** @param {Mirror[]} mirrors */
  const show = (mirrors) =>
    h(
      'div',
      { class: 'stack' },
      mirrors
        .filter(({ question, state, answers }) => question || state === 'failing' || answers.length > 0)
        .map((mirror) => h(Waiting, { key: mirror.name + mirror.topic, mirror, onAnswer: choose })),
      h(
        Card,
        { isFlush: true },
        h(Table, { label: 'Mirrors', columns: columnsFor(mirrors), rows: mirrors, onOpen: open }),
      ),
    );
  return h(
    Fragment,
    null,
    h(PageHead, { title: 'Mirrors', about: load.data?.length ? counted(load.data.length, 'table') : undefined }),
    h(Loaded, {
      load,
      show: /** @type {(data: any) => any} */ (show),
      empty: h(
        Card,
        null,
        h(
          Empty,
          { icon: 'mirrors', title: 'No table is mirrored' },
          'A mirror follows a database through the messages of Debezium. To create one, choose its brokers under ',
          h('a', { href: link('new') }, 'New pipeline'),
          '.',
        ),
      ),
    }),
    opened &&
      h(History, {
        mirror: opened,
        onClose: () => open(null),
        onRun: (/** @type {string} */ sql) => {
          open(null);
          choose(sql);
        },
      }),
    statement &&
      h(
        Confirm,
        {
          title: 'Run this statement?',
          verb: 'Run',
          action: () => query(statement).then(load.reload),
          onClose: () => choose(''),
        },
        h(Code, { text: statement }),
      ),
  );
}

/** @param {{mirror: Mirror, onAnswer: (statement: string) => void}} props */
function Waiting({ mirror: { name, topic, question, problem, error, answers, missing_rows }, onAnswer }) {
  const labelOf = (/** @type {string} */ statement) =>
    statement.startsWith('SYSTEM VERIFY')
      ? 'Repair'
      : statement.startsWith('SYSTEM PRUNE')
        ? `Remove ${counted(missing_rows, 'row')}`
        : (/ '((?:[^'\\]|\\.)*)'$/.exec(statement)?.[1]?.replace(/\\(.)/g, '$1') ?? statement);
  return h(
    'section',
    { class: 'card stack' },
    h('h2', null, name, ' ', h('small', { class: 'muted' }, topic)),
    h('p', null, question || problem),
    error && h(Code, { text: error }),
    h(
      'div',
      { class: 'row' },
      answers.map((statement) => h(Button, { onClick: () => onAnswer(statement) }, labelOf(statement))),
    ),
  );
}

/** @param {{mirror: Mirror, onClose: () => void, onRun: (statement: string) => void}} props */
function History({ mirror, onClose, onRun }) {
  const {
    name,
    database,
    table,
    topic,
    kafka_table,
    key,
    problem,
    times,
    texts,
    verdict,
    findings,
    example_keys,
    notes,
  } = mirror;
  return h(
    Dialog,
    { title: name, onClose },
    h(
      'p',
      null,
      key.length > 0 ? `The latest row of each ${key.join(', ')}, from ` : 'A log of all changes, from ',
      h('a', { href: link('pipelines', { database, table: kafka_table }) }, topic),
      '.',
    ),
    problem && h('p', null, problem),
    mirror.lake_error && h('p', null, 'Its table in the lake is not up to date: ', mirror.lake_error),
    verdict && h('p', null, verdictOf(mirror), ' ', findings),
    example_keys.length > 0 && h(Code, { text: example_keys.join('\n') }),
    notes.length > 0 &&
      h(
        'ul',
        null,
        notes.map((note) => h('li', null, note)),
      ),
    verdict &&
      h(
        'p',
        null,
        h(Button, { onClick: () => onRun(`SYSTEM VERIFY MIRROR ${quoteTable(database, table)}`) }, 'Verify now'),
      ),
    texts.length === 0
      ? h('p', { class: 'muted' }, 'Its source has not changed its columns.')
      : h(
          'ul',
          null,
          texts
            .map((text, at) => h('li', null, text, ' ', h('small', { class: 'muted' }, ago(times[at] ?? 0))))
            .reverse(),
        ),
  );
}
