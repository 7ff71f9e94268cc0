// Run by HttpClientsIT with the node's URL. The table `model` has one row with all types.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { createClient } from '@clickhouse/client';

const client = createClient({
  url: process.argv[2],
  compression: { request: true, response: true },
  clickhouse_settings: { output_format_json_quote_64bit_integers: 1, cancel_http_readonly_queries_on_client_close: 1 },
});
const ask = async (query, options) => (await client.query({ query, format: 'JSONEachRow', ...options })).json();

assert.ok((await client.ping()).success);
assert.ok((await client.ping({ select: true })).success);
await client.command({ query: 'CREATE TABLE js AS model' });
for (const format of ['JSONEachRow', 'JSONCompactEachRow']) {
  const [row] = await ask('SELECT * FROM model', { format });
  const { summary } = await client.insert({ table: 'js', format, values: Array(500).fill(row) });
  assert.equal(summary.written_rows, '500');
}

const grouped = await client.command({ query: 'SELECT uniqExact(number) FROM numbers(1000)' });
assert.ok(grouped.summary.memory_usage > 0);

const page = await ask('SELECT c12 FROM js ORDER BY c12 LIMIT 1', { format: 'JSON' });
assert.deepEqual(page.meta, [{ name: 'c12', type: 'String' }]);
assert.deepEqual(page.data, [{ c12: 'zwölf' }]);
assert.equal(page.rows_before_limit_at_least, 1000);

const plain = { text: "a\t'b\\", list: ["c'd", null], flags: [true], map: { k: 1 } };
assert.deepEqual(
  await ask(`SELECT {text:String} AS text, {list:Array(Nullable(String))} AS list, {flags:Array(Bool)} AS flags,
      {map:Map(String, UInt8)} AS map, {at:DateTime64(3, 'UTC')} AS at`, { query_params: { ...plain, at: new Date(1709168523456) } }),
  [{ ...plain, at: '2024-02-29 01:02:03.456' }]);

await assert.rejects(ask('SELECT * FROM nowhere'), { code: '60', type: 'UNKNOWN_TABLE' });

// The test's timeout ends this wait.
async function awaitRunning(count) {
  while ((await ask("SELECT 1 FROM system.processes WHERE query_id = 'endless'")).length !== count) {
    await sleep(20);
  }
}
const abort = new AbortController();
const endless = ask('SELECT max(number) FROM system.numbers', { query_id: 'endless', abort_signal: abort.signal });
await awaitRunning(1);
abort.abort();
await assert.rejects(endless);
await awaitRunning(0);
await client.close();
