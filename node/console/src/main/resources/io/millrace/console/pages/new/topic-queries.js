// The table functions that look into topics. Their arguments are in the statement, since a URL is no place for a password.
import { quoteName, quoteString } from '../../node/quote.js';
import { messageColumns } from '../../parts/message.js';

/** @typedef {{brokers: string, collection: string, protocol: string, mechanism: string, user: string, password: string}} Source */

/**
 * What the user has changed in a proposal. '' leaves the choice to the node.
 * @typedef {Record<'database' | 'table' | 'format' | 'registry' | 'connection' | 'structure' | 'target' | LakeChoice, string>} Choices
 */

/** @typedef {'lake' | 'lakeKey' | 'lakeSecret' | 'catalog' | 'warehouse' | 'credential'} LakeChoice */

export const TARGETS = { table: 'A table in Millrace', lake: 'Iceberg, in a lake', both: 'Both' };

/** @type {Source} */
export const NO_SOURCE = {
  brokers: '',
  collection: '',
  protocol: "The node's default",
  mechanism: 'PLAIN',
  user: '',
  password: '',
};

/** @type {Choices} */
export const NO_CHOICES = {
  database: '',
  table: '',
  format: '',
  registry: '',
  connection: '',
  structure: '',
  target: TARGETS.table,
  lake: '',
  lakeKey: '',
  lakeSecret: '',
  catalog: '',
  warehouse: '',
  credential: '',
};

const SHOWN_MESSAGES = 50;

/** @param {Source} source */
export const hasLogin = ({ protocol }) => protocol.startsWith('SASL');

/** @param {Choices} choices */
export const hasLake = ({ target }) => target !== TARGETS.table;

/** @param {string} lake */
export const isAddress = (lake) => lake.includes(':');

/**
 * Only what the form shows: a field that it has hidden keeps its text.
 * @param {Choices} choices
 * @returns {Record<string, string | number>}
 */
function lakeOptions(choices) {
  const { target, lake, lakeKey, lakeSecret, catalog, warehouse, credential } = choices;
  return !hasLake(choices)
    ? {}
    : {
        lake: lake.trim(),
        beside_table: Number(target === TARGETS.both),
        ...(isAddress(lake) && {
          storage_aws_access_key_id: lakeKey.trim(),
          storage_aws_secret_access_key: lakeSecret,
        }),
        ...(catalog && {
          storage_catalog_url: catalog.trim(),
          storage_warehouse: warehouse,
          storage_catalog_credential: credential,
        }),
      };
}

/**
 * @param {string} name
 * @param {Source} source
 * @param {string[]} values
 * @param {Record<string, string | number>} options
 */
function call(name, source, values, options) {
  const login =
    source.collection || source.protocol === NO_SOURCE.protocol
      ? {}
      : {
          kafka_security_protocol: source.protocol,
          ...(hasLogin(source) && {
            kafka_sasl_mechanism: source.mechanism,
            kafka_sasl_username: source.user,
            kafka_sasl_password: source.password,
          }),
        };
  const pairs = Object.entries({ ...login, ...options })
    .filter(([, value]) => value !== '')
    .map(([key, value]) => `${key} = ${typeof value === 'number' ? value : quoteString(value)}`);
  const brokers = source.collection ? quoteName(source.collection) : quoteString(source.brokers.trim());
  return `${name}(${[brokers, ...values.map(quoteString), ...pairs].join(', ')})`;
}

/** @param {Source} source */
export const topicsQuery = (source) =>
  `SELECT * FROM ${call('kafkaTopics', source, [], {})} ORDER BY startsWith(topic, '_'), topic`;

/**
 * @param {Source} source
 * @param {string} topic
 */
export const messagesQuery = (source, topic) => `SELECT partition, offset, ${messageColumns('value')}
  FROM ${call('kafkaMessages', source, [topic], { limit: SHOWN_MESSAGES })} ORDER BY timestamp DESC, offset DESC`;

/**
 * @param {Source} source
 * @param {string} topic
 * @param {Choices} choices
 */
export function proposalQuery(source, topic, choices) {
  const { database, table, format, structure, registry, connection } = choices;
  const options = {
    database,
    table,
    format,
    structure,
    format_avro_schema_registry_url: registry,
    kafka_mirror_source: connection,
  };
  return `SELECT * FROM ${call('proposePipeline', source, [topic], { ...options, ...lakeOptions(choices) })}`;
}

/**
 * @param {Source} source
 * @param {string} topic
 * @param {string} format
 * @param {string} registry
 */
export const sampleQuery = (source, topic, format, registry) =>
  `SELECT * FROM ${call('kafkaSample', source, [topic], { format, limit: SHOWN_MESSAGES, format_avro_schema_registry_url: registry })}`;
