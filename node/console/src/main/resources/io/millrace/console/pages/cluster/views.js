// The incremental views of the whole cluster: how late they are, what they cost, and why they were computed in full.
import { h } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { query } from '../../node/query.js';
import { useLoad } from '../../node/use-query.js';
import { Dialog } from '../../parts/dialog.js';
import { Badge, Card, Code } from '../../parts/layout.js';
import { Loaded } from '../../parts/states.js';
import { Table } from '../../parts/table.js';
import { ago, compact, count, duration } from '../../text/format.js';

const VIEWS = `SELECT toString(uuid) AS id, database || '.' || view AS name, status, exception, delay_ms, last_success_duration_ms,
    rounds_duration_ms, rounds_read_rows, rounds_changed_rows, full_computations,
    arrayMap(time -> toUnixTimestamp(time), full_computation_times) AS times, full_computation_reasons AS reasons
  FROM system.view_refreshes WHERE is_incremental ORDER BY exception = '', database, view`;

/**
 * @typedef {object} View
 * @property {string} id
 * @property {string} name
 * @property {string} status
 * @property {string} exception
 * @property {number | null} delay_ms null before the first round, as all figures are
 * @property {number | null} rounds_duration_ms
 * @property {number | null} share of the time since it was first seen, which its rounds have taken
 * @property {number[]} times
 * @property {string[]} reasons
 */

/** @param {number} ms */
const milliseconds = (ms) => duration(ms / 1000);

/**
 * @param {string} title
 * @param {string} field
 * @param {(value: number) => string} format
 * @returns {import('../../parts/table.js').Column}
 */
const figure = (title, field, format) => ({
  title,
  isNumber: true,
  cell: (row) => (row[field] === null ? '–' : format(Number(row[field]))),
  sortBy: (row) => row[field],
});

/** @type {import('../../parts/table.js').Column[]} */
const COLUMNS = [
  { title: 'View', cell: (row) => row.name, sortBy: (row) => row.name },
  { title: 'State', cell: (row) => h(State, row) },
  figure('Delay', 'delay_ms', milliseconds),
  figure('Last round', 'last_success_duration_ms', milliseconds),
  figure('Share of time', 'share', (share) => `${count(share * 100)}%`),
  figure('Rows read', 'rounds_read_rows', compact),
  figure('Rows changed', 'rounds_changed_rows', compact),
  figure('Full computations', 'full_computations', count),
];

/** @param {View} view */
function State({ status, exception, delay_ms }) {
  if (exception) {
    return h(Badge, { tone: 'bad' }, h('span', { title: exception }, 'Failing'));
  }
  if (status === 'Disabled') {
    return h(Badge, { tone: 'warn' }, 'Stopped');
  }
  return delay_ms === null ? h(Badge, { tone: 'info' }, 'Starting') : h(Badge, { tone: 'good' }, 'Following');
}

/** Returns a load of the views. The node has only the sum of a view's rounds, so the load keeps the first sum to compute the share. */
function watchViews() {
  /** @type {Map<string, {atMs: number, spentMs: number}>} */
  const firstSeen = new Map();
  /** @param {AbortSignal} signal */
  return async (signal) => {
    /** @type {View[]} */
    const views = await query(VIEWS, { signal });
    const atMs = performance.now();
    return views.map((view) => {
      const spentMs = view.rounds_duration_ms;
      const first = firstSeen.get(view.id);
      if (spentMs !== null && first && spentMs >= first.spentMs) {
        return { ...view, share: Math.min(1, (spentMs - first.spentMs) / (atMs - first.atMs)) };
      }
      if (spentMs !== null) {
        firstSeen.set(view.id, { atMs, spentMs });
      }
      return { ...view, share: null };
    });
  };
}

/** Shows nothing until it has met a view: most clusters have none, and a node of an earlier release refuses the query. */
export function IncrementalViews() {
  const load = useLoad(useMemo(watchViews, []), [], 5000);
  const [openedId, open] = useState('');
  if (!load.data?.length) {
    return null;
  }
  const opened = load.data.find(({ id }) => id === openedId);
  return h(
    Card,
    { title: 'Incremental views', isFlush: true },
    h(Loaded, {
      load,
      show: (rows) =>
        h(Table, {
          label: 'Incremental views',
          columns: COLUMNS,
          rows: /** @type {View[]} */ (rows),
          onOpen: ({ id }) => open(id),
        }),
    }),
    opened && h(Details, { view: opened, onClose: () => open('') }),
  );
}

/** @param {{view: View, onClose: () => void}} props */
function Details({ view: { name, exception, times, reasons }, onClose }) {
  return h(
    Dialog,
    { title: name, onClose },
    exception && h(Code, { text: exception }),
    h('p', { class: 'muted' }, reasons.length ? 'Its last full computations:' : 'It has not finished a round yet.'),
    h(
      'ul',
      null,
      reasons
        .map((reason, at) => h('li', null, reason, ' ', h('small', { class: 'muted' }, ago(times[at] ?? 0))))
        .reverse(),
    ),
  );
}
