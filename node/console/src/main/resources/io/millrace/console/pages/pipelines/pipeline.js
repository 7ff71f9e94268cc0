// A row of system.kafka_pipelines, and its words.
import { compact, duration } from '../../text/format.js';

/**
 * What the list shows.
 * @typedef {object} Summary
 * @property {string} database
 * @property {string} table
 * @property {string[]} topics
 * @property {string} state
 * @property {'ok' | 'notice' | 'warning' | 'error'} severity
 * @property {string} action
 * @property {number | null} messages_per_second
 * @property {number | null} lag_seconds
 * @property {number[]} rates
 * @property {string[]} nodes_away
 */

/** @typedef {{name: string, source: string, target: string, engine: string}} Edge */
/** @typedef {{topic: string, id: number, node: string, state: string, position: number | null, start: number | null, end: number | null, lag: number | null}} Partition */
/** @typedef {Record<'consumed' | 'inserted' | 'filtered' | 'repeated' | 'skipped' | 'dead_lettered' | 'gaps', number | null>} Balance */

/**
 * @typedef {object} Details
 * @property {string} group_name
 * @property {string} format
 * @property {string} problem
 * @property {string} advice
 * @property {string} error
 * @property {string} action_statement
 * @property {number | null} lag_messages
 * @property {number | null} retention_left_seconds
 * @property {number | null} dead_letters_waiting
 * @property {Edge[]} edges
 * @property {Partition[]} partitions
 */

/** @typedef {Omit<Summary, 'rates'> & Balance & Details} Pipeline */

const SHARED_COLUMNS = 'database, table, topics, state, severity, action, messages_per_second, lag_seconds, nodes_away';

// Most pipelines of a large cluster are idle, and their zeros are not worth sending.
export const LIST_QUERY = `SELECT ${SHARED_COLUMNS}, if(arrayMax(recent_rates) > 0, recent_rates, []) AS rates
  FROM system.kafka_pipelines ORDER BY severity DESC, database, table`;

export const DETAILS_QUERY = `SELECT * EXCEPT (recent_rates) FROM system.kafka_pipelines WHERE database = {database:String} AND table = {table:String}`;

/**
 * @param {any} row of DETAILS_QUERY
 * @returns {Pipeline}
 */
export function pipelineOf(row) {
  return {
    ...row,
    edges: zip(row, 'views', { name: 'name', source: 'source', target: 'target', engine: 'target_engine' }),
    partitions: zip(row, 'partitions', {
      topic: 'topic',
      id: 'id',
      node: 'node',
      state: 'state',
      position: 'position',
      start: 'start_offset',
      end: 'end_offset',
      lag: 'lag_seconds',
    }),
  };
}

/**
 * The parallel arrays of a nested column, as objects.
 * @param {Record<string, unknown[]>} row
 * @param {string} nested
 * @param {Record<string, string>} fields the name in the object, and that in the column
 */
function zip(row, nested, fields) {
  const arrays = Object.entries(fields).map(([name, field]) => ({ name, values: row[`${nested}.${field}`] ?? [] }));
  return arrays[0]?.values.map((_, at) => Object.fromEntries(arrays.map(({ name, values }) => [name, values[at]])));
}

/** @type {Record<Summary['severity'], import('../../parts/layout.js').Tone>} */
export const TONES = { ok: 'good', notice: 'plain', warning: 'warn', error: 'bad' };

/** @param {Pick<Summary, 'severity'>} pipeline */
export const isInTrouble = ({ severity }) => severity === 'warning' || severity === 'error';

/** @param {string} state */
export const stateText = (state) => state.charAt(0).toUpperCase() + state.slice(1).toLowerCase().replaceAll('_', ' ');

/** @param {Summary} pipeline its state, or what there is to say about one that runs */
export const headline = ({ state, action }) =>
  state !== 'running' ? stateText(state) : action === 'replay' ? 'Dead letters' : '';

/** @param {number | null} rate */
export const rateText = (rate) =>
  rate === null ? '–' : `${compact(rate < 10 ? Number(rate.toFixed(1)) : Math.round(rate))}/s`;

/** @param {number | null} seconds */
export const secondsText = (seconds) => (seconds === null ? '–' : duration(Math.max(seconds, 0)));

/**
 * @param {Summary} pipeline
 * @param {string} filter words, which must all occur in its name, topics or state
 */
export function matches(pipeline, filter) {
  const { database, table, topics, state } = pipeline;
  const text = `${database}.${table} ${topics.join(' ')} ${state} ${headline(pipeline)}`.toLowerCase();
  return filter
    .toLowerCase()
    .split(/\s+/)
    .every((word) => text.includes(word));
}
