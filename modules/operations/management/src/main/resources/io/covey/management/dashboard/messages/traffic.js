// The busiest topics and publishers of the last hour.
import {html} from '../common/page.js';
import {useAnswer, withQuery} from '../common/api.js';
import {bytes, duration, number, t} from '../i18n/text.js';
import {Answered, Card, ClientLink, Said, Table, Title, address} from '../common/parts.js';
import {AddBan} from '../access/bans.js';
import {Choice, FilterForm, Tabs} from '../common/controls.js';
import {TOPIC_TABS} from './topics.js';

/** @typedef {{name: string, messages: number, bytes: number, startRate: number, endRate: number}} Traffic */

const REFRESH_SECONDS = 10;
const PERIODS = [5, 15, 60].map((minutes) => [String(minutes), duration(minutes * 60)]);
const ORDERS = [['rate', t('traffic.byRate')], ['growth', t('traffic.byGrowth')], ['messages', t('traffic.byMessages')], ['bytes', t('traffic.byBytes')]];

/** @type {[unknown, (row: Traffic) => unknown, string][]} */
const COLUMNS = [
  [t('traffic.rateBefore'), (row) => number(row.startRate), 'number'],
  [t('traffic.rateNow'), (row) => number(row.endRate), 'number'],
  [t('traffic.messages'), (row) => number(row.messages), 'number'],
  [t('retained.size'), (row) => bytes(row.bytes), 'number'],
];

/** @param {{parameters: {order?: string, minutes?: string}, mayKick: boolean}} properties */
export function BusiestTopics({parameters: {order = 'rate', minutes = '60'}, mayKick}) {
  const found = useAnswer(withQuery('traffic', {order, minutes, limit: 10}), REFRESH_SECONDS);
  /** @param {object} change */
  const set = (change) => location.replace(address('traffic', {order, minutes, ...change}));
  /** @type {[unknown, (row: Traffic) => unknown][]} */
  const [topic, client, ban] = [
    [t('common.topic'), (row) => html`<a href=${address('topics', {topic: row.name})}><${Said} text=${row.name} /></a>`],
    [t('common.clientId'), (row) => row.name ? html`<${ClientLink} id=${row.name} />` : 'REST API'],
    ['', (row) => mayKick && row.name && html`<div class="actions tight"><${AddBan} clientId=${row.name} /></div>`],
  ];
  /** @param {Traffic} row */
  const keyOf = (row) => row.name;
  return html`<${Title} text=${t('topics.title')} /><${Tabs} current="traffic" pages=${TOPIC_TABS} />
    <${Card}><${FilterForm}>
      <${Choice} label=${t('retained.order')} value=${order} options=${ORDERS} set=${(/** @type {string} */ value) => set({order: value})} />
      <${Choice} label=${t('traffic.period')} value=${minutes} options=${PERIODS} set=${(/** @type {string} */ value) => set({minutes: value})} />
    <//><p class="faint small">${t('traffic.estimates')}</p><//>
    <${Answered} from=${found}>${(/** @type {{topics: Traffic[], clients: Traffic[]}} */ response) => html`
      <${Card} title=${t('topics.title')}><${Table} label=${t('topics.title')} rows=${response.topics} keyOf=${keyOf}
        columns=${[topic, ...COLUMNS]} empty=${t('traffic.none')} /><//>
      <${Card} title=${t('traffic.publishers')}><${Table} label=${t('traffic.publishers')} rows=${response.clients} keyOf=${keyOf}
        columns=${[client, ...COLUMNS, ban]} empty=${t('traffic.none')} /><//>`}<//>`;
}
