// Drives Chromium by the DevTools protocol, and so needs no packages.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

const TIMEOUT_MS = 60_000;

/** @typedef {(method: string, params?: object, sessionId?: string) => Promise<any>} Send */

/** Starts Chromium. Its file descriptors 3 and 4 carry the protocol's messages, each of which ends with a zero byte. */
export async function openBrowser() {
  const profile = mkdtempSync(join(tmpdir(), 'millrace-screenshots-'));
  const flags = [
    ...['--headless', '--disable-gpu', '--hide-scrollbars', '--disable-lcd-text', '--remote-debugging-pipe'],
    ...['--disable-quic', '--no-first-run', '--disable-background-networking', '--disable-component-update'],
    ...['--disable-sync', `--user-data-dir=${profile}`],
    // Chromium refuses to start its sandbox as root.
    ...(process.getuid?.() === 0 ? ['--no-sandbox'] : []),
  ];
  const child = spawn(process.env.CHROMIUM ?? 'chromium', flags, {
    stdio: ['ignore', 'ignore', 'ignore', 'pipe', 'pipe'],
  });
  await once(child, 'spawn').catch((error) => {
    rmSync(profile, { recursive: true });
    throw new Error(`Chromium did not start (${error.message}). Install it, or set CHROMIUM.`);
  });
  const [requests, answers] = /** @type {import('node:stream').Duplex[]} */ (child.stdio.slice(3));
  const ended = once(child, 'close');
  /** @type {PromiseWithResolvers<any>[]} */
  const calls = [];
  let unread = '';
  answers.setEncoding('utf8').on('data', (text) => {
    const messages = (unread + text).split('\0');
    unread = messages.pop() ?? '';
    for (const { id, result, error } of messages.map((message) => JSON.parse(message))) {
      if (error) {
        calls[id]?.reject(new Error(error.message));
      } else {
        calls[id]?.resolve(result);
      }
    }
  });
  /** @type {Send} */
  const send = (method, params = {}, sessionId = undefined) => {
    const call = Promise.withResolvers();
    requests.write(`${JSON.stringify({ id: calls.push(call) - 1, method, params, sessionId })}\0`);
    return Promise.race([call.promise, ended.then(() => Promise.reject(new Error('Chromium has ended.')))]);
  };
  return {
    /** @param {string} url */
    open: (url) => openTab(send, url),
    async [Symbol.asyncDispose]() {
      child.kill();
      await ended;
      rmSync(profile, { recursive: true, force: true, maxRetries: 10 });
    },
  };
}

/**
 * Opens a page in the light theme.
 * @param {Send} sendToBrowser
 * @param {string} url
 */
async function openTab(sendToBrowser, url) {
  const { targetId } = await sendToBrowser('Target.createTarget', { url: 'about:blank' });
  const { sessionId } = await sendToBrowser('Target.attachToTarget', { targetId, flatten: true });
  /** @type {Send} */
  const send = (method, params) => sendToBrowser(method, params, sessionId);
  await send('Emulation.setDeviceMetricsOverride', { width: 1200, height: 800, deviceScaleFactor: 1, mobile: false });
  await send('Emulation.setEmulatedMedia', { features: [{ name: 'prefers-color-scheme', value: 'light' }] });
  await send('Page.navigate', { url });

  /**
   * Evaluates an expression in the page until it is truthy, and returns that value.
   * @param {string} expression
   */
  const waitFor = async (expression) => {
    for (const deadline = Date.now() + TIMEOUT_MS; Date.now() < deadline; await sleep(200)) {
      const { result } = await send('Runtime.evaluate', { expression, returnByValue: true });
      if (result.subtype !== 'error' && result.value) {
        return result.value;
      }
    }
    throw new Error(`The page ${url} did not get to: ${expression}`);
  };
  /**
   * @param {string} selector
   * @param {string} text how the element's text begins
   */
  const element = (selector, text) =>
    `[...document.querySelectorAll(${JSON.stringify(selector)})].find((each) => each.textContent.trim().startsWith(${JSON.stringify(text)}))`;
  return {
    waitFor,
    /** @param {string} text */
    see: (text) => waitFor(`document.body.innerText.includes(${JSON.stringify(text)})`),
    /** @param {string} label of a button, or the first cell of a row */
    press: (label) => waitFor(`(${element('button:enabled, td', label)}.click(), true)`),
    /**
     * @param {string} label
     * @param {string} text
     */
    async type(label, text) {
      await waitFor(`(${element('.field', label)}.querySelector('input').focus(), true)`);
      await send('Input.insertText', { text });
    },
    /**
     * Returns a PNG of the window, or of the card around an element.
     * @param {string} [selector]
     */
    async picture(selector) {
      // A chart draws itself again once it has measured its place.
      await sleep(1500);
      const clip =
        selector &&
        (await waitFor(`(() => {
          const { left, top, width, height } = document.querySelector(${JSON.stringify(selector)}).closest('.card').getBoundingClientRect();
          return { x: left - 8, y: top - 8, width: width + 16, height: height + 16, scale: 1 };
        })()`));
      const { data } = await send('Page.captureScreenshot', { clip, captureBeyondViewport: Boolean(clip) });
      return Buffer.from(data, 'base64');
    },
    [Symbol.asyncDispose]: () => sendToBrowser('Target.closeTarget', { targetId }),
  };
}

/** @typedef {Awaited<ReturnType<typeof openTab>>} Tab */
