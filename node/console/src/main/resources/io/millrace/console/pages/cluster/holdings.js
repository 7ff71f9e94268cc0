// Where the data is: shards, disks and replicas.
import { h } from 'preact';
import { useQuery } from '../../node/use-query.js';
import { Badge, Card, Meter } from '../../parts/layout.js';
import { Empty, Loaded } from '../../parts/states.js';
import { Table } from '../../parts/table.js';
import { bytes, count, duration } from '../../text/format.js';

const SHARDS = `SELECT shard_name, any(shard_weight) AS weight, groupArray(database_replica_name) AS nodes,
    groupArray(ifNull(is_active, 0)) AS are_active, groupArray(is_local) AS are_local
  FROM system.clusters GROUP BY shard_name ORDER BY min(shard_num)`;

export function Shards() {
  return h(
    Card,
    { title: 'Shards' },
    h(Loaded, {
      load: useQuery(SHARDS, { everyMs: 5000 }),
      empty: h(Empty, { title: 'The node has not read the list of shards yet' }),
      show: (shards) =>
        h(
          'div',
          { class: 'shards' },
          /** @type {any[]} */ (shards).map((shard) => h(Shard, shard)),
        ),
    }),
  );
}

/** @param {{shard_name: string, weight: number, nodes: string[], are_active: number[], are_local: number[]}} shard */
function Shard({ shard_name, weight, nodes, are_active, are_local }) {
  return h(
    'div',
    { class: 'shard' },
    h('div', null, h('strong', null, `Shard ${shard_name}`), h('small', { class: 'muted' }, `weight ${weight}`)),
    nodes.map((name, at) =>
      h(
        'div',
        null,
        h('span', null, h('i', { class: are_active[at] ? 'dot good' : 'dot bad' }), name),
        h('small', { class: 'muted' }, !are_active[at] ? 'down' : are_local[at] ? 'this node' : 'up'),
      ),
    ),
  );
}

const DISKS = 'SELECT name, path, free_space, total_space, is_remote, is_broken FROM system.disks';

export function Disks() {
  return h(
    Card,
    { title: 'Disks' },
    h(Loaded, {
      load: useQuery(DISKS, { everyMs: 30_000 }),
      show: (disks) =>
        h(
          'div',
          { class: 'stack' },
          /** @type {any[]} */ (disks).map((disk) => (disk.is_remote ? h(ColdDisk, disk) : h(Disk, disk))),
        ),
    }),
  );
}

/** @param {{name: string, path: string, free_space: number, total_space: number}} disk */
function Disk({ name, path, free_space, total_space }) {
  const share = 1 - free_space / Math.max(total_space, 1);
  return h(
    'div',
    { class: 'gauge' },
    h('div', { class: 'row' }, h('strong', null, name), `${bytes(free_space)} free of ${bytes(total_space)}`),
    h(Meter, { label: `Use of the disk ${name}`, share, tone: share > 0.95 ? 'bad' : share > 0.85 ? 'warn' : 'info' }),
    h('small', { class: 'muted' }, path),
  );
}

/** @param {{name: string, path: string, is_broken: number}} disk */
function ColdDisk({ name, path, is_broken }) {
  const state = is_broken ? h(Badge, { tone: 'bad' }, 'Away') : h(Badge, { tone: 'good' }, 'In S3');
  return h(
    'div',
    { class: 'gauge' },
    h('div', { class: 'row' }, h('strong', null, name), state),
    h('small', { class: 'muted' }, path),
  );
}

const REPLICAS = `SELECT database || '.' || table AS name, is_readonly, active_replicas, total_replicas, queue_size, absolute_delay,
    if(is_readonly, readonly_reason, last_exception) AS problem
  FROM system.replicas ORDER BY is_readonly DESC, absolute_delay DESC, name`;

/** @type {import('../../parts/table.js').Column[]} */
const REPLICA_COLUMNS = [
  { title: 'Table', cell: (row) => row.name, sortBy: (row) => row.name },
  { title: 'State', cell: replicaState },
  { title: 'Replicas up', isNumber: true, cell: (row) => `${row.active_replicas} of ${row.total_replicas}` },
  { title: 'Queue', isNumber: true, cell: (row) => count(row.queue_size), sortBy: (row) => row.queue_size },
  {
    title: 'Behind by',
    isNumber: true,
    cell: (row) => duration(row.absolute_delay),
    sortBy: (row) => row.absolute_delay,
  },
  { title: 'Last problem', cell: (row) => h('span', { class: 'muted', title: row.problem }, row.problem || '–') },
];

/** @param {any} row */
function replicaState(row) {
  if (row.is_readonly) {
    return h(Badge, { tone: 'bad' }, 'Read-only');
  }
  if (row.active_replicas < row.total_replicas) {
    return h(Badge, { tone: 'warn' }, 'A replica is down');
  }
  return row.absolute_delay > 0 ? h(Badge, { tone: 'info' }, 'Catching up') : h(Badge, { tone: 'good' }, 'In step');
}

export function Replicas() {
  return h(
    Card,
    { title: 'Replicas', isFlush: true },
    h(Loaded, {
      load: useQuery(REPLICAS, { everyMs: 15_000 }),
      empty: h(Empty, { title: 'No replicated tables' }, 'Only tables on which you have a privilege are listed.'),
      show: (rows) => h(Table, { label: 'Replicas', columns: REPLICA_COLUMNS, rows: /** @type {any[]} */ (rows) }),
    }),
  );
}
