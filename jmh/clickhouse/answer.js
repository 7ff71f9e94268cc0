// Lets ClickHouse, in this process, run each line of input as a statement. Its argument names the data directory.
// It prints "answer MILLISECONDS BASE64" for each, with the rows as TabSeparated. A refused statement ends it.
'use strict';
const readline = require('readline');
const { Session } = require('chdb');

const session = new Session(process.argv[2]);
readline.createInterface({ input: process.stdin }).on('line', sql => {
  const startNs = process.hrtime.bigint();
  const rows = session.query(sql, 'TSV') || '';
  const ms = Number(process.hrtime.bigint() - startNs) / 1e6;
  console.log(`answer ${ms} ${Buffer.from(rows).toString('base64')}`);
});
