/**
 * @typedef {object} Route
 * @property {string} path
 * @property {string} title
 * @property {import('../parts/icon.js').IconName} icon
 * @property {() => Promise<{Page: import('preact').FunctionComponent<{params: URLSearchParams}>}>} load
 */

/**
 * The pages, in the order of the navigation. The first is the start page. Each is loaded when it is first opened.
 * @type {[Route, ...Route[]]}
 */
export const ROUTES = [
  { path: 'pipelines', title: 'Pipelines', icon: 'pipelines', load: () => import('../pages/pipelines/page.js') },
  { path: 'new', title: 'New pipeline', icon: 'new', load: () => import('../pages/new/page.js') },
  { path: 'mirrors', title: 'Mirrors', icon: 'mirrors', load: () => import('../pages/mirrors/page.js') },
  { path: 'letters', title: 'Dead letters', icon: 'letters', load: () => import('../pages/letters/page.js') },
  { path: 'cluster', title: 'Cluster', icon: 'cluster', load: () => import('../pages/cluster/page.js') },
  { path: 'sql', title: 'SQL', icon: 'sql', load: () => import('../pages/sql/page.js') },
];
