// What the node does in the background: merges, a rebalance and backups.
import { h } from 'preact';
import { useQuery } from '../../node/use-query.js';
import { Badge, Card, Meter } from '../../parts/layout.js';
import { Empty, Loaded } from '../../parts/states.js';
import { Table } from '../../parts/table.js';
import { ago, bytes, counted, duration } from '../../text/format.js';

const MERGES = `SELECT database || '.' || table AS name, is_mutation, num_parts, total_size_bytes_compressed AS size, progress, elapsed
  FROM system.merges ORDER BY elapsed DESC`;

/** @type {import('../../parts/table.js').Column[]} */
const MERGE_COLUMNS = [
  { title: 'Table', cell: (row) => row.name },
  { title: 'Work', cell: (row) => (row.is_mutation ? 'mutation' : counted(row.num_parts, 'part')) },
  { title: 'Size', isNumber: true, cell: (row) => bytes(row.size) },
  { title: 'Time', isNumber: true, cell: (row) => duration(row.elapsed) },
  { title: 'Progress', cell: (row) => h(Meter, { label: 'Progress', share: row.progress }) },
];

export function Merges() {
  return h(
    Card,
    { title: 'Merges', isFlush: true },
    h(Loaded, {
      load: useQuery(MERGES, { everyMs: 5000 }),
      empty: h(Empty, { title: 'No merge is running' }),
      show: (rows) => h(Table, { label: 'Merges', columns: MERGE_COLUMNS, rows: /** @type {any[]} */ (rows) }),
    }),
  );
}

const REBALANCE = `SELECT maxIf(value, metric = 'millrace_rebalance_running') AS is_running,
    maxIf(value, metric = 'millrace_rebalance_waiting') AS is_waiting, maxIf(value, metric = 'millrace_rebalance_left_bytes') AS left_bytes
  FROM system.metrics HAVING is_running > 0`;

export function Rebalance() {
  return h(
    Card,
    { title: 'Rebalance', isFlush: true },
    h(Loaded, {
      load: useQuery(REBALANCE, { everyMs: 30_000 }),
      empty: h(Empty, { title: 'No rebalance is running' }),
      show: (rows) => h(RunningRebalance, /** @type {any[]} */ (rows)[0]),
    }),
  );
}

/** @param {{is_waiting: number, left_bytes: number}} state */
function RunningRebalance({ is_waiting, left_bytes }) {
  return h(
    'div',
    { class: 'empty' },
    h(
      'div',
      { class: 'row' },
      h(Badge, { tone: is_waiting ? 'warn' : 'info' }, is_waiting ? 'Waiting' : 'Running'),
      `${bytes(left_bytes)} left to move`,
    ),
    h(
      'p',
      { class: 'muted' },
      h('code', null, 'millrace admin rebalance status'),
      is_waiting ? ' says what it waits for.' : ' has the details.',
    ),
  );
}

const BACKUPS = `SELECT name, toString(status) AS state, error, total_size, toUnixTimestamp(start_time) AS started
  FROM system.backups ORDER BY start_time DESC LIMIT 100`;

/** @type {Record<string, [import('../../parts/layout.js').Tone, string]>} */
const BACKUP_STATES = {
  CREATING_BACKUP: ['info', 'Being made'],
  BACKUP_CREATED: ['good', 'Made'],
  BACKUP_FAILED: ['bad', 'Failed'],
  BACKUP_CANCELLED: ['plain', 'Cancelled'],
  RESTORING: ['info', 'Being restored'],
  RESTORED: ['good', 'Restored'],
  RESTORE_FAILED: ['bad', 'Restore failed'],
  RESTORE_CANCELLED: ['plain', 'Restore cancelled'],
};

/** @type {import('../../parts/table.js').Column[]} */
const BACKUP_COLUMNS = [
  { title: 'Backup', cell: (row) => h('code', { title: row.name }, row.name) },
  {
    title: 'State',
    cell: (row) => h(Badge, { tone: BACKUP_STATES[row.state]?.[0] }, BACKUP_STATES[row.state]?.[1] ?? row.state),
  },
  { title: 'Size', isNumber: true, cell: (row) => bytes(row.total_size) },
  { title: 'Started', isNumber: true, cell: (row) => ago(row.started) },
  { title: 'Error', cell: (row) => h('span', { class: 'muted', title: row.error }, row.error || '–') },
];

export function Backups() {
  return h(
    Card,
    { title: 'Backups', isFlush: true },
    h(Loaded, {
      load: useQuery(BACKUPS, { everyMs: 15_000 }),
      empty: h(
        Empty,
        { title: 'No backups or restores' },
        'Those of other users are listed only with SELECT on system.backups.',
      ),
      show: (rows) => h(Table, { label: 'Backups', columns: BACKUP_COLUMNS, rows: /** @type {any[]} */ (rows) }),
    }),
  );
}
