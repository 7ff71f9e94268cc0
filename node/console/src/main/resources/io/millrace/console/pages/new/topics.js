import { h } from 'preact';
import { useState } from 'preact/hooks';
import { Badge, Button, Card } from '../../parts/layout.js';
import { Empty } from '../../parts/states.js';
import { Table } from '../../parts/table.js';
import { count, counted, duration } from '../../text/format.js';

/** @typedef {{topic: string, partitions: number, messages: number | null, is_compacted: number, retention_seconds: number | null}} Topic */

/** @type {import('../../parts/table.js').Column[]} */
const COLUMNS = [
  {
    title: 'Topic',
    cell: (row) => [h('strong', null, row.topic), ' ', Boolean(row.is_compacted) && h(Badge, null, 'compacted')],
    sortBy: (row) => row.topic,
  },
  {
    title: 'Messages',
    isNumber: true,
    cell: (row) => (row.messages === null ? '–' : count(row.messages)),
    sortBy: (row) => row.messages,
  },
  { title: 'Partitions', isNumber: true, cell: (row) => row.partitions, sortBy: (row) => row.partitions },
  {
    title: 'Retention',
    isNumber: true,
    cell: (row) => (row.retention_seconds === null ? '–' : duration(row.retention_seconds)),
    sortBy: (row) => row.retention_seconds,
  },
];

/** @param {{topics: Topic[], onChoose: (topic: string) => void, onMirror: () => void}} props */
export function TopicStep({ topics, onChoose, onMirror }) {
  const [filter, setFilter] = useState('');
  const rows = topics.filter(({ topic }) => topic.toLowerCase().includes(filter.trim().toLowerCase()));
  const search = h('input', {
    type: 'search',
    'aria-label': 'Filter',
    placeholder: 'Filter',
    value: filter,
    onInput: (/** @type {Event} */ event) => setFilter(/** @type {HTMLInputElement} */ (event.currentTarget).value),
    onKeyDown: (/** @type {KeyboardEvent} */ event) => event.key === 'Enter' && rows[0] && onChoose(rows[0].topic),
  });
  return h(
    Card,
    {
      title: topics.length > 1 ? `Choose one of ${counted(topics.length, 'topic')}` : 'Choose a topic',
      actions: [search, h(Button, { icon: 'mirrors', onClick: onMirror }, 'Mirror a database')],
      isFlush: true,
    },
    rows.length > 0
      ? h(Table, { label: 'Topics', columns: COLUMNS, rows, onOpen: (row) => onChoose(row.topic) })
      : h(Empty, {
          title: topics.length ? 'No topic matches' : 'These brokers have no topic, or show none to this login',
        }),
  );
}
