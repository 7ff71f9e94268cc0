import { h } from 'preact';
import { link } from '../../app/address.js';
import { Card } from '../../parts/layout.js';
import { count, counted } from '../../text/format.js';

const TERMS = /** @type {const} */ ([
  ['inserted', 'inserted', 'Messages that gave rows to the views'],
  ['filtered', 'filtered', 'Messages without a row'],
  ['repeated', 'repeated', 'Messages that were dropped because their key was seen before'],
  ['skipped', 'skipped', 'Messages that failed and were left out'],
  ['dead_lettered', 'dead-lettered', 'Messages that failed and were kept'],
  ['gaps', 'gaps', 'Offsets that were never read'],
]);

/**
 * Where each consumed message went.
 * @param {{pipeline: import('./pipeline.js').Pipeline}} props
 */
export function BalanceCard({ pipeline }) {
  const { database, table, consumed, dead_letters_waiting: waiting } = pipeline;
  if (consumed === null) {
    return null;
  }
  const actions =
    waiting && pipeline.action !== 'replay'
      ? h('a', { href: link('letters', { database, table }) }, `${counted(waiting, 'dead letter')} to replay →`)
      : undefined;
  return h(
    Card,
    { title: 'Balance', actions },
    h(
      'div',
      { class: 'shares', 'aria-hidden': true },
      TERMS.map(
        ([column]) =>
          Boolean(pipeline[column]) &&
          h('i', { class: column, style: { flexGrow: (1000 * (pipeline[column] ?? 0)) / consumed } }),
      ),
    ),
    h(
      'p',
      { class: 'balance' },
      h('span', null, h('strong', null, count(consumed)), h('small', { class: 'muted' }, 'consumed')),
      TERMS.map(([column, name, meaning], at) => [
        h('span', { class: 'muted' }, at === 0 ? '=' : '+'),
        h(
          'span',
          { title: meaning, class: pipeline[column] ? undefined : 'muted' },
          h('strong', null, count(pipeline[column] ?? 0)),
          h('small', { class: 'muted' }, h('i', { class: `dot ${column}` }), name),
        ),
      ]),
    ),
  );
}
