// The jobs of POPULATE, REBUILD and REPROCESS in the whole cluster.
import { h } from 'preact';
import { useState } from 'preact/hooks';
import { query } from '../../node/query.js';
import { quoteString } from '../../node/quote.js';
import { useQuery } from '../../node/use-query.js';
import { Confirm } from '../../parts/dialog.js';
import { Badge, Button, Card, Meter } from '../../parts/layout.js';
import { Empty, Loaded } from '../../parts/states.js';
import { Table } from '../../parts/table.js';
import { ago, compact } from '../../text/format.js';

const JOBS = `SELECT toString(id) AS job, upper(kind) AS verb, database || '.' || table AS name, status, stage, progress, read_rows, waits_for,
    arrayStringConcat(arrayFilter(text -> text != '', [waits_for, exception, warning]), ' · ') AS note, cancel_statement != '' AS can_cancel, former_table_until IS NOT NULL AS is_kept,
    toUnixTimestamp(start_time) AS started
  FROM system.jobs ORDER BY status = 'running' DESC, start_time DESC LIMIT 20`;

/** @type {Record<string, [import('../../parts/layout.js').Tone, string]>} */
const STATES = {
  reading: ['info', 'Reading'],
  'catching up': ['info', 'Catching up'],
  comparing: ['info', 'Comparing'],
  replacing: ['info', 'Replacing'],
  ending: ['info', 'Ending'],
  waiting: ['warn', 'Waiting'],
  done: ['good', 'Done'],
  failed: ['bad', 'Failed'],
  cancelled: ['plain', 'Cancelled'],
};

/** @param {{status: string, stage: string, waits_for: string}} job */
function State({ status, stage, waits_for }) {
  const state = waits_for ? 'waiting' : stage || status;
  return h(Badge, { tone: STATES[state]?.[0] }, STATES[state]?.[1] ?? state);
}

export function Jobs() {
  const load = useQuery(JOBS, { everyMs: 3000 });
  const [chosen, choose] = useState(/** @type {any} */ (null));
  /** @type {import('../../parts/table.js').Column[]} */
  const columns = [
    { title: 'Job', cell: (row) => `${row.verb} ${row.name}` },
    { title: 'State', cell: (row) => h(State, row) },
    { title: 'Progress', cell: (row) => h(Meter, { label: 'Progress', share: row.progress }) },
    { title: 'Rows read', isNumber: true, cell: (row) => compact(Number(row.read_rows)) },
    { title: 'Started', isNumber: true, cell: (row) => ago(row.started) },
    {
      title: 'Note',
      cell: (row) =>
        h('span', { class: 'muted', title: row.note }, row.note || (row.is_kept ? 'It can be rolled back' : '–')),
    },
    {
      title: 'Action',
      isNumber: true,
      cell: (row) => (row.can_cancel ? h(Button, { onClick: () => choose(row) }, 'Cancel job') : ''),
    },
  ];
  return h(
    Card,
    { title: 'Jobs', isFlush: true },
    h(Loaded, {
      load,
      empty: h(Empty, { title: 'No jobs' }, 'POPULATE, REBUILD TABLE and REPROCESS VIEW show their progress here.'),
      show: (rows) => h(Table, { label: 'Jobs', columns, rows: /** @type {any[]} */ (rows) }),
    }),
    chosen &&
      h(
        Confirm,
        {
          title: `Cancel ${chosen.verb} of ${chosen.name}?`,
          verb: 'Cancel the job',
          isDangerous: true,
          action: () => query(`CANCEL JOB ${quoteString(chosen.job)}`).then(load.reload),
          onClose: () => choose(null),
        },
        h('p', { class: 'muted' }, 'Its work so far is discarded. Rows that it has sent to a topic or a lake stay.'),
      ),
  );
}
