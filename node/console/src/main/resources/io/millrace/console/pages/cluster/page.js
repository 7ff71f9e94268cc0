import { h } from 'preact';
import { session } from '../../node/session.js';
import { PageHead } from '../../parts/layout.js';
import { Backups, Merges, Rebalance } from './background.js';
import { Jobs } from './jobs.js';
import { Disks, Replicas, Shards } from './holdings.js';
import { RunningQueries } from './running-queries.js';
import { IncrementalViews } from './views.js';

/** Each card asks by itself, so that one that is not granted leaves the others alone. */
export function Page() {
  return h(
    'div',
    { class: 'stack cluster' },
    h(PageHead, { title: 'Cluster', about: `All shards, and what the node ${session.value?.node} holds and does.` }),
    h('div', { class: 'grid' }, h(Shards, null), h(Disks, null)),
    h(RunningQueries, null),
    h(IncrementalViews, null),
    h(Jobs, null),
    h(Replicas, null),
    h('div', { class: 'grid' }, h(Merges, null), h(Rebalance, null)),
    h(Backups, null),
  );
}
