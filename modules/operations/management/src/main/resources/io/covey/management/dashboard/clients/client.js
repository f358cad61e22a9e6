// One client: why it gets nothing, its connection, subscriptions, queue, and what became of its connections.
import {html} from '../common/page.js';
import {useState} from '../lib/hooks.js';
import {useAnswer, withQuery} from '../common/api.js';
import {bytes, duration, exactDuration, number, t, localized} from '../i18n/text.js';
import {Answered, Card, Failure, Notice, Said, Table, Time, Title, address} from '../common/parts.js';
import {Actions, Confirm} from './actions.js';
import {useCursor} from '../common/controls.js';
import {Command} from './command.js';
import {Explain} from './explain.js';
import {Payload} from '../messages/payload.js';
import {State} from './clients.js';
import {Timeline, Sharing} from './timeline.js';
import {AddBan} from '../access/bans.js';
import {Trace} from './trace.js';
import {Attributes} from '../access/authentication.js';

const ALIVE_SECONDS = 5;

function Facts({facts}) {
  return html`<dl class="facts">${facts.filter(([, value]) => value !== null && value !== undefined)
    .map(([name, value]) => html`<dt>${name}</dt><dd>${value}</dd>`)}</dl>`;
}

function Connection({client}) {
  const connection = client.connection ?? {};
  const counters = useAnswer(client.connection && `clients/${encodeURIComponent(client.clientId)}/counters`, ALIVE_SECONDS).answer;
  return html`<${Card} title=${t('client.connection')}>
    <${Facts} facts=${[
      [t('common.state'), html`<${State} state=${client.state} id=${client.clientId} client=${client} />`],
      [t('client.delivery'), client.sending && localized('sending', client.sending.state, client.sending.reason)],
      [client.state === 'away' ? t('client.offlineSince') : t('client.connectedSince'), client.neverConnected ? null : html`<${Time} at=${client.disconnectedAt ?? client.connectedAt} />`],
      [t('client.lastSeen'), client.lastSeenAt && html`<${Time} at=${client.lastSeenAt} />`],
      [t('client.lastConnected'), client.lastSeenAt && client.connectedAt && html`<${Time} at=${client.connectedAt} />`],
      [t('client.disconnectReason'), client.disconnectCause && localized('cause', client.disconnectCauseId, client.disconnectCause, {code: client.disconnectReason})],
      [t('frame.messages'), counters?.connected ? t('client.messageCounts', {published: counters.received, received: counters.sent}) : null],
      [t('common.user'), client.user && html`<${Said} text=${client.user} />`],
      [t('client.owner'), client.sessionEnded ? null : client.boundTo ? html`<${Said} text=${client.boundTo} />` : html`<span class="faint">${t('client.noOwner')}</span>`],
      [t('client.claimedUser'), client.claimedUser && client.claimedUser !== client.user ? html`<${Said} text=${client.claimedUser} />` : null],
      [t('client.authMethod'), client.authMethod ?? (client.user ? t('client.notVerified') : null)],
      [t('users.attributes'), client.attributes && html`<${Attributes} attributes=${client.attributes} />`],
      [t('common.address'), client.contactKnown ? client.address : html`<span class="faint">${t('client.unknown')}</span>`],
      [t('common.listener'), client.listener],
      [t('common.mqttVersion'), client.protocol],
      [t('common.node'), client.node],
      [t('client.keepAlive'), connection.keepAliveSeconds === 0 ? t('client.keepAliveOff') : connection.keepAliveSeconds && t('client.seconds', {n: connection.keepAliveSeconds})],
      [t('client.sessionExpiry'), client.sessionEnded ? null : client.expirySeconds === null ? t('client.neverExpires') : client.expirySeconds === 0 ? t('client.expiresOnDisconnect') : exactDuration(client.expirySeconds)],
    ]} /><//>`;
}

function Queue({client}) {
  const [after, pager] = useCursor(client.clientId);
  const path = withQuery(`clients/${encodeURIComponent(client.clientId)}/queue`, {limit: 20, payloadBytes: 200, after});
  const queue = useAnswer(client.queueMessages > 0 ? path : null, ALIVE_SECONDS);
  const drops = Object.entries(client.drops).filter(([, count]) => count > 0);
  return html`<${Card} title=${t('common.queue')}>
    <p>${client.queue.messages === 0 ? t('client.queueEmpty') : t('client.messagesFlight', {n: client.queue.messages, size: bytes(client.queue.bytes), sent: client.queue.inFlight})}
      ${client.queue.withheld > 0 && html` ${t('client.messagesWithheld', {n: client.queue.withheld})}`}
      ${client.queue.oldestAgeSeconds !== null && html` ${t('client.oldestBeenQueued', {time: duration(client.queue.oldestAgeSeconds)})}`}</p>
    ${drops.length > 0 && html`<${Notice} kind="warning" title=${t('client.messagesDroppedClient')}>
      ${drops.map(([reason, count]) => html`<div>${number(count)}: ${localized('drop', reason, reason.replaceAll('_', ' '))}</div>`)}<//>`}
    ${queue.answer && html`<${Table} label=${t('client.firstMessagesQueue')} rows=${queue.answer.messages} keyOf=${(message) => message.sequence} columns=${[
      [t('common.topic'), (message) => html`<${Said} text=${message.topic} max=${100} />`],
      [t('common.payload'), (message) => html`<${Payload} message=${message} />`],
      ['QoS', (message) => message.qos],
      [t('common.published'), (message) => html`<${Time} at=${message.publishedAt} />`],
      [t('common.state'), (message) => message.state === 'sent' ? t('client.inFlight') : t('client.queued')],
    ]} empty=${t('client.noMoreMessages')} />
      ${pager(queue.answer.next)}${queue.answer.unlisted > 0 && html`<p class="faint">${t('client.unlisted', {n: queue.answer.unlisted})}</p>`}`}
    ${queue.failure && html`<${Failure} failure=${queue.failure} again=${queue.reload} />`}
  <//>`;
}

function Subscriptions({client, mayChange, done}) {
  const [ending, setEnding] = useState(null);
  const columns = [
    [t('common.topicFilter'), (one) => html`<${Said} text=${one.filter} />`],
    ['QoS', (one) => one.qos],
    [t('client.options'), (one) => [one.noLocal && t('client.noLocal'), one.retainAsPublished && t('client.retainAsPublished'), one.subscriptionIdentifier && `#${one.subscriptionIdentifier}`].filter(Boolean).join(', ') || '–'],
    ...(mayChange ? [['', (one) => html`<div class="actions tight"><button class="small" onClick=${() => setEnding(one.filter)}>${t('common.unsubscribe')}</button></div>`]] : []),
  ];
  return html`<${Card} title=${t('common.subscriptions')} actions=${mayChange && html`<${Actions} names=${['subscribe']} client=${client.clientId} done=${done} />`}>
    <${Table} label=${t('common.subscriptions')} rows=${client.subscriptionList} keyOf=${(one) => one.filter} columns=${columns} empty=${t('client.clientNoSubscriptions')} />
    ${client.subscriptions > client.subscriptionList.length && html`<p class="faint">${t('common.more', {n: client.subscriptions - client.subscriptionList.length})}</p>`}
    ${ending !== null && html`<${Confirm} action="unsubscribe" client=${client.clientId} given=${{filter: ending}} close=${() => setEnding(null)} done=${done} />`}<//>`;
}

const ENDS = {
  refused: t('client.clientLastConnection'),
  violation: t('client.brokerClosedConnection'),
  takenOver: t('client.anotherConnectionSame'),
};

/**
 * Without a session, the client may have been refused: that is what the user looks for.
 * With `failure` the node could not tell whether there is one.
 */
function Unknown({id, failure}) {
  const refused = useAnswer(`refusals?${new URLSearchParams({clientId: id, limit: 20})}`, ALIVE_SECONDS);
  const last = useAnswer(`clients/${encodeURIComponent(id)}/last-connection`, ALIVE_SECONDS);
  const events = refused.answer?.refusals.filter((event) => event.clientId === id) ?? [];
  return html`${failure ? html`<${Failure} failure=${failure} />`
    : html`<${Notice} kind="warning" title=${t('client.noSession')}>${ENDS[events[0]?.event] ?? t('client.offlineWithoutSession')}<//>`}
    <${Sharing} events=${events} />
    ${!last.failure && last.answer?.sessionEnded && html`<${Connection} client=${last.answer} />`}
    ${events.length > 0 && html`<${Card} title=${t('client.connectionHistory')}><${Timeline} events=${events} /><//>`}`;
}

/** Actions by the client's state. Without a session there are none, but what has become of the last one is still shown. */
function possible(client) {
  return client ? [...client.state === 'connected' ? ['disconnect'] : [], ...client.queueMessages > 0 ? ['move', 'purge'] : [],
    'bind', ...client.boundTo ? ['unbind'] : [], 'end'] : [];
}

export function Client({parameters, mayChange, mayKick}) {
  const id = parameters.id ?? '';
  const [tracing, setTracing] = useState(false);
  const found = useAnswer(`clients/${encodeURIComponent(id)}`, ALIVE_SECONDS);
  const unknown = found.failure?.status === 404;
  const lacking = found.failure?.lacking ? found.failure : null;
  return html`<${Title} text=${html`<${Said} text=${id} />`}>${mayKick && html`<${AddBan} clientId=${id} kind="danger" done=${found.reload} />`}
    ${mayChange && found.answer?.queueMessages > 0 && html`<a class="button" href=${address('recall', {clientId: id})}>${t('recall.title')}</a>`}
    <a class="button" href=${address('clients')}>${t('client.allClients')}</a><//>
    <${Explain} key=${id} client=${id} mayChange=${mayChange} />
    ${mayKick && html`<${Actions} key=${`act on ${id}`} client=${id} mayChange=${mayChange} names=${unknown ? [] : possible(found.answer)} done=${found.reload} />`}
    ${unknown ? html`<${Unknown} id=${id} failure=${lacking} />` : html`<${Answered} from=${found}>${(client) => html`
      <${Sharing} events=${client.history} />
      <div class="cards"><${Connection} client=${client} /><${Card} title=${t('client.connectionHistory')}><${Timeline} events=${client.history} /><//></div>
      <${Subscriptions} client=${client} mayChange=${mayChange} done=${found.reload} />
      ${mayChange && html`<${Command} key=${id} client=${client} />`}
      <${Queue} client=${client} />`}<//>`}
    <${Card} title=${t('client.liveTrace')} actions=${html`<button class="small" aria-pressed=${tracing} onClick=${() => setTracing(!tracing)}>${tracing ? t('common.stop') : t('client.start')}</button>`}>
      <${Trace} client=${id} running=${tracing} /><//>`;
}
