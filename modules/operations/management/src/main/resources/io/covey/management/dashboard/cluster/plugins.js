// The plugins that nodes have loaded.
import {html} from '../common/page.js';
import {t} from '../i18n/text.js';
import {Card, Said, Table} from '../common/parts.js';

/**
 * @typedef {{name: string, version: string, checksum: string, authenticator: boolean, sinkTypes: string[], functions: string[]}} Plugin
 * @typedef {Plugin & {nodes: string[]}} Build
 */

/** @type {[unknown, (build: Build) => unknown][]} */
const COLUMNS = [
  [t('plugins.plugin'), (build) => html`<b>${build.name}</b>`],
  [t('overview.version'), (build) => html`<${Said} text=${build.version} />`],
  [t('plugins.checksum'), (build) => build.checksum],
  [t('overview.nodes'), (build) => build.nodes.join(', ')],
  [t('plugins.authenticator'), (build) => build.authenticator ? t('plugins.provided') : '–'],
  [t('plugins.sinkTypes'), (build) => build.sinkTypes.map((type) => `${build.name}/${type}`).join(', ') || '–'],
  [t('plugins.functions'), (build) => build.functions.join(', ') || '–'],
];

/**
 * Shows one row for all nodes that have the same build of a plugin, and nothing if there are no plugins.
 *
 * @param {{nodes: {name: string, plugins?: Plugin[]}[]}} properties
 */
export function Plugins({nodes}) {
  /** @type {Map<string, Build>} */
  const builds = new Map();
  for (const node of nodes) {
    for (const plugin of node.plugins ?? []) {
      const key = JSON.stringify(plugin);
      builds.set(key, {...plugin, nodes: [...builds.get(key)?.nodes ?? [], node.name]});
    }
  }
  const rows = [...builds.values()].sort((one, other) => one.name.localeCompare(other.name));
  return rows.length > 0 && html`<${Card} title=${t('plugins.title')}>
    <${Table} label=${t('plugins.title')} columns=${COLUMNS} rows=${rows} /><//>`;
}
