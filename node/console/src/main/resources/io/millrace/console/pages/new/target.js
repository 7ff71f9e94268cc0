// Where the rows of a topic go: a table, a lake, or both.
import { Fragment, h } from 'preact';
import { useQuery } from '../../node/use-query.js';
import { Field } from '../../parts/layout.js';
import { hasLake, isAddress, TARGETS } from './topic-queries.js';

/** @typedef {import('./topic-queries.js').Choices} Choices */

const COLLECTIONS_QUERY =
  "SELECT name FROM system.named_collections WHERE mapContains(collection, 'url') ORDER BY name";

/**
 * @param {object} props
 * @param {Choices} props.choices
 * @param {string[]} [props.targets] those of TARGETS that can be chosen
 * @param {(key: keyof Choices) => {value: string, onInput: (value: string) => void}} props.bound
 */
export function TargetFields({ choices, targets = Object.values(TARGETS), bound }) {
  const collections = (useQuery(hasLake(choices) ? COLLECTIONS_QUERY : null).data ?? []).map(({ name }) => name);
  const secret = { type: 'password', autocomplete: 'new-password' };
  return h(
    Fragment,
    null,
    h(
      'div',
      { class: 'fields' },
      h(Field, { label: 'Target', options: targets, ...bound('target') }),
      hasLake(choices) &&
        h(Field, {
          label: 'Lake',
          placeholder: 's3://bucket/lake',
          hint: `A folder in S3, a directory on the node such as lake/, or a named collection${collections.length ? `: ${collections.join(', ')}` : ''}.`,
          ...bound('lake'),
        }),
      hasLake(choices) && h(Field, { label: 'REST catalog', placeholder: 'Its URL, if any', ...bound('catalog') }),
    ),
    hasLake(choices) &&
      isAddress(choices.lake) &&
      h(
        'div',
        { class: 'fields' },
        h(Field, { label: 'Access key', ...bound('lakeKey') }),
        h(Field, { label: 'Secret key', ...secret, ...bound('lakeSecret') }),
      ),
    hasLake(choices) &&
      choices.catalog &&
      h(
        'div',
        { class: 'fields' },
        h(Field, { label: 'Warehouse', placeholder: 'If the catalog needs one', ...bound('warehouse') }),
        h(Field, { label: 'Catalog login', placeholder: 'CLIENT_ID:CLIENT_SECRET', ...secret, ...bound('credential') }),
      ),
  );
}
