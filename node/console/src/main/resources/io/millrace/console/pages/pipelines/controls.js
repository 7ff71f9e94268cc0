// What the user can do to a pipeline.
import { Fragment, h } from 'preact';
import { useState } from 'preact/hooks';
import { link, sqlLink } from '../../app/address.js';
import { QueryError } from '../../node/errors.js';
import { query } from '../../node/query.js';
import { quoteTable } from '../../node/quote.js';
import { onCluster, useGrant } from '../../node/reach.js';
import { useAction } from '../../node/use-query.js';
import { Dialog } from '../../parts/dialog.js';
import { Button } from '../../parts/layout.js';
import { Script } from '../../parts/script.js';
import { Failure, Notice } from '../../parts/states.js';
import { TONES } from './pipeline.js';
import { SeekDialog } from './seek.js';

/** @typedef {{pipeline: import('./pipeline.js').Pipeline, onChange: () => void}} ControlProps */

const ACCESS_DENIED = 497;

/**
 * @param {string} command
 * @param {string} table quoted
 */
const onAllNodes = async (command, table) => query(`SYSTEM ${command}${await onCluster()} ${table}`);

/** @param {string} table quoted */
const pause = (table) => query(`SYSTEM PAUSE ${table} PERMANENTLY`);

/**
 * One node ends a permanent pause for all. Only a pause of single nodes needs the grant CLUSTER.
 * @param {string} table quoted
 */
async function resume(table) {
  const own = await query(`SYSTEM START ${table}`);
  try {
    return await onAllNodes('START', table);
  } catch (error) {
    if (error instanceof QueryError && error.code === ACCESS_DENIED) {
      return own;
    }
    throw error;
  }
}

/** @param {ControlProps} props */
export function Controls({ pipeline, onChange }) {
  const [isSeeking, setSeeking] = useState(false);
  const name = quoteTable(pipeline.database, pipeline.table);
  const mayPause = useGrant(`SYSTEM STREAMING ENGINES ON ${name}`);
  const maySeek = useGrant(`SYSTEM SEEK CONSUMERS ON ${name}`);
  const isPaused = pipeline.state === 'paused';
  const { run, isBusy, error } = useAction(async () => {
    const nodes = await (isPaused ? resume(name) : pause(name));
    onChange();
    const missed = nodes.filter((node) => node.error);
    if (missed.length > 0) {
      throw new Error(missed.map((node) => `${node.host}: ${node.error}`).join('\n'));
    }
  });
  return h(
    Fragment,
    null,
    h(
      'div',
      { class: 'row' },
      !(mayPause && maySeek) &&
        h(
          'small',
          { class: 'muted' },
          `You may not ${[!mayPause && 'pause', !maySeek && 'seek'].filter(Boolean).join(' or ')} it`,
        ),
      h(
        Button,
        {
          kind: isPaused ? 'primary' : undefined,
          icon: isPaused ? 'play' : 'pause',
          disabled: !mayPause,
          isBusy,
          onClick: run,
        },
        isPaused ? 'Resume' : 'Pause',
      ),
      h(Button, { icon: 'history', disabled: !maySeek, onClick: () => setSeeking(true) }, 'Seek…'),
    ),
    error && h(Failure, { error }),
    isSeeking && h(SeekDialog, { pipeline, onChange, onClose: () => setSeeking(false) }),
  );
}

/**
 * What is wrong, with the action beside it.
 * @param {ControlProps} props
 */
export function Problem({ pipeline, onChange }) {
  const { severity, problem, advice, error } = pipeline;
  return h(
    Notice,
    { tone: TONES[severity], action: h(Remedy, { key: pipeline.action, pipeline, onChange }) },
    h('strong', null, problem),
    ' ',
    pipeline.action !== 'replay' && advice, // which says where to find the letters without the console

    error && h('details', null, h('summary', null, 'The error'), h('p', { class: 'mono' }, error)),
  );
}

/** @type {Record<string, string>} */
const VERBS = { seek: 'Seek…', grant: 'Grant…', attach: 'Attach…' };

/** @param {ControlProps} props */
function Remedy({ pipeline, onChange }) {
  const [isOpen, setOpen] = useState(false);
  const { database, table, action, action_statement: sql } = pipeline;
  const onClose = () => setOpen(false);
  if (action === 'replay') {
    return h('a', { class: 'button', href: link('letters', { database, table }) }, 'See the letters');
  }
  if (action === 'create_view') {
    return h('a', { class: 'button', href: sqlLink(sql) }, 'Write a view');
  }
  if (!sql || (action === 'resume' && pipeline.state === 'paused')) {
    return null; // Resume is right above
  }
  const onDone = () => {
    onClose();
    onChange();
  };
  return h(
    Fragment,
    null,
    h(Button, { onClick: () => setOpen(true) }, VERBS[action] ?? 'Mend…'),
    isOpen &&
      (action === 'seek'
        ? h(SeekDialog, { pipeline, proposal: sql, onChange, onClose })
        : h(
            Dialog,
            { title: pipeline.problem, onClose },
            h(Script, { statements: [{ title: 'Statement', sql, reason: pipeline.advice }], verb: 'Run', onDone }),
          )),
  );
}
