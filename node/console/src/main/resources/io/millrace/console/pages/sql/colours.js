// The look of the editor. It is in a shadow tree, which the console's style sheets do not reach, but their variables do.
import { Decoration, EditorView } from '@codemirror/view';
import { tokensOf } from './tokens.js';

const KEYWORDS = new Set(
  `ALL ALTER AND ARRAY AS ASC BETWEEN BY CASE CREATE DATABASE DELETE DESC DESCRIBE DISTINCT DROP ELSE END ENGINE EXISTS EXPLAIN FINAL FORMAT
  FROM GRANT GROUP HAVING IF ILIKE IMMUTABLE IN INCREMENTAL INNER INSERT INTERVAL INTO IS JOIN LEFT LIKE LIMIT MATERIALIZED NOT NULL OFFSET
  ON OR ORDER OVER PARTITION PREWHERE REFRESH SELECT SET SETTINGS SHOW TABLE THEN TO TTL UNION USE USING VALUES VIEW WHEN WHERE WITH`.split(
    /\s+/,
  ),
);
/** Beyond it a text is data, and colouring would slow the typing. */
const MAX_COLOURED_CHARS = 100_000;

const marks = EditorView.decorations.compute(['doc'], (state) => {
  const text = state.sliceDoc(0, MAX_COLOURED_CHARS);
  return Decoration.set(
    [...tokensOf(text)].flatMap(({ kind, text: word, from, to }) => {
      const role =
        kind !== 'word' ? kind : KEYWORDS.has(word.toUpperCase()) ? 'keyword' : text[to] === '(' ? 'call' : 'name';
      return role === 'name' || role === 'sign' ? [] : [Decoration.mark({ class: role }).range(from, to)];
    }),
  );
});

const theme = EditorView.theme({
  '&': { maxHeight: '42vh' },
  '&.cm-focused': { outline: 'none' },
  '.cm-scroller': { font: 'var(--editor-font)' },
  '.cm-content': { minHeight: '150px', padding: '12px 0', caretColor: 'var(--text)' },
  '.cm-gutters': { border: 'none', background: 'var(--surface)', color: 'var(--muted)' },
  '.cm-lineNumbers .cm-gutterElement': { minWidth: '38px', paddingRight: '8px' },
  '.cm-placeholder, .comment': { color: 'var(--muted)' },
  '.keyword': { color: 'var(--accent)' },
  '.string': { color: 'var(--good)' },
  '.number': { color: 'var(--warn)' },
  '.call': { color: 'var(--series-3)' },
  '.fault': {
    textDecoration: 'underline wavy var(--bad)',
    background: 'color-mix(in srgb, var(--bad) 14%, transparent)',
  },
  '.cm-tooltip': {
    overflow: 'hidden',
    border: '1px solid var(--edge)',
    borderRadius: '6px',
    background: 'var(--surface)',
  },
  '.cm-tooltip.cm-tooltip-autocomplete > ul': { font: 'var(--editor-font)' },
  '.cm-tooltip.cm-tooltip-autocomplete > ul > li': { padding: '3px 10px' },
  '.cm-tooltip.cm-tooltip-autocomplete > ul > li[aria-selected]': {
    background: 'var(--accent)',
    color: 'var(--on-accent)',
  },
  '.cm-completionDetail': { float: 'right', marginLeft: '24px', font: '12px var(--sans)', opacity: '0.75' },
});

export const colours = [marks, theme];
