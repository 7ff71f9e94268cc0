#!/usr/bin/env node
// Takes the screenshots of the manual and of the examples' pages.
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { openBrowser } from './browser.js';

const HELP = `Takes the screenshots of the manual and of the examples, from the demo.
Usage: node/console/screenshots/take.js [--port PORT] [--brokers HOST:PORT]

Start a new demo first, with ./millrace demo. This runs every example on it, and stores
each chart as deploy/examples/NAME/chart.png. Then it stores the console's pages as
docs/pictures/console-PAGE.png. It needs chromium in the PATH, or the program that
CHROMIUM in the environment names.

      --port PORT           the HTTP port that the demo has printed (8123)
      --brokers HOST:PORT   the address of its Kafka broker (127.0.0.1:9092)`;
const ROOT = join(import.meta.dirname, '../../..');
const EXAMPLES = 'deploy/examples';
const MAX_PICTURE_BYTES = 160_000;

/**
 * What to do on each page of the console before its picture is taken, by the page's path.
 * @type {Record<string, (tab: import('./browser.js').Tab, brokers: string) => Promise<unknown>>}
 */
const PAGES = {
  async new(tab, brokers) {
    await tab.type('Brokers', brokers);
    await tab.press('List topics');
    await tab.press('github');
    await tab.see('repo_name');
  },
  mirrors: (tab) => tab.see('customers'),
  letters: (tab) => tab.see('Replay'),
  cluster: (tab) => tab.see('Incremental views'),
};

/**
 * @param {string} file relative to the repository
 * @param {Buffer} picture
 */
function store(file, picture) {
  if (picture.length > MAX_PICTURE_BYTES) {
    throw new Error(`${file} would have ${picture.length} bytes, and may have ${MAX_PICTURE_BYTES}.`);
  }
  writeFileSync(join(ROOT, file), picture);
  process.stdout.write(`${file}: ${picture.length} bytes\n`);
}

/**
 * Runs an example, and returns the link to its chart.
 * @param {string} name
 * @param {string} port
 */
function runExample(name, port) {
  const output = execFileSync(join(ROOT, EXAMPLES, 'run'), ['--port', port, name], {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  }).trimEnd();
  return output.slice(output.lastIndexOf('\n') + 1);
}

async function main() {
  const { help, port, brokers } = parseArgs({
    options: {
      help: { type: 'boolean', short: 'h' },
      port: { type: 'string', default: '8123' },
      brokers: { type: 'string', default: '127.0.0.1:9092' },
    },
  }).values;
  if (help) {
    process.stdout.write(`${HELP}\n`);
    return;
  }
  await using browser = await openBrowser();
  const names = readdirSync(join(ROOT, EXAMPLES));
  for (const name of names.filter((each) => existsSync(join(ROOT, EXAMPLES, each, 'millrace.yaml')))) {
    await using tab = await browser.open(runExample(name, port));
    await tab.waitFor(`document.querySelector('.editor > div').shadowRoot.textContent.includes('SELECT')`);
    await tab.press('Run');
    await tab.waitFor(`Boolean(document.querySelector('.chart canvas'))`);
    if (name === 'metrics') {
      store('docs/pictures/console-sql.png', await tab.picture());
    }
    store(`${EXAMPLES}/${name}/chart.png`, await tab.picture('.chart'));
  }
  for (const [page, prepare] of Object.entries(PAGES)) {
    await using tab = await browser.open(`http://127.0.0.1:${port}/ui/#/${page}`);
    await prepare(tab, brokers);
    store(`docs/pictures/console-${page}.png`, await tab.picture());
  }
}

main().catch((error) => {
  process.stderr.write(`screenshots: ${error.message}\n`);
  process.exitCode = 1;
});
