// The frame around the pages: the way between them, the language, who is there.
import {html, render} from './common/page.js';
import {useEffect, useState} from './lib/hooks.js';
import {useAnswer} from './common/api.js';
import {caller, choose, language, languages, t} from './i18n/text.js';
import {Failure, Notice, address} from './common/parts.js';
import {AclRules} from './access/acl.js';
import {Backup} from './cluster/backup.js';
import {Bans} from './access/bans.js';
import {Bridges} from './integration/bridges.js';
import {Changes} from './configuration/changes.js';
import {Client} from './clients/client.js';
import {Clients} from './clients/clients.js';
import {Configuration} from './configuration/configuration.js';
import {DelayedMessages} from './messages/delayed.js';
import {Recall} from './messages/recall.js';
import {Listeners} from './cluster/listeners.js';
import {Messages} from './messages/messages.js';
import {NodeDetails} from './cluster/node.js';
import {Overview} from './cluster/overview.js';
import {Receivers} from './messages/receivers.js';
import {Refusals} from './clients/refusals.js';
import {Retained} from './messages/retained.js';
import {Sinks} from './integration/sinks.js';
import {Sources} from './integration/sources.js';
import {DeadLetterQueues} from './integration/dead-letters.js';
import {SharedGroup} from './messages/group.js';
import {SharedGroups, Subscriptions} from './messages/subscriptions.js';
import {ROLES, Tokens} from './access/tokens.js';
import {Tenants} from './clients/tenants.js';
import {DeclaredGroups} from './messages/declared-groups.js';
import {Topics} from './messages/topics.js';
import {BusiestTopics} from './messages/traffic.js';
import {Users} from './access/users.js';
import {Validations} from './integration/validations.js';
import {TenantsEnabled} from './common/tenancy.js';
import {keepFocus} from './common/focus.js';
import {setSignedIn, signOut} from './common/session.js';

/** Polling renews a session also on a page that sends no requests. */
const SESSION_SECONDS = 15;
const TENANTS_SECONDS = 60;
const sessionSeconds = (me) => (me?.signedIn === false ? 86_400 : SESSION_SECONDS);

/** The name in the address, the title, the page, and the icon in the menu; what is not in the menu marks another page there. */
const PAGES = [
  ['overview', t('common.overview'), Overview, 'M3 13h7V3H3zm11 8h7V11h-7zM3 21h7v-4H3zM14 3v4h7V3z'],
  ['node', t('common.node'), NodeDetails, '', 'overview'],
  ['clients', t('common.clients'), Clients, 'M4 4h16v11H4zm-2 13h20v3H2zM6 6v7h12V6z'],
  ['client', t('frame.client'), Client, '', 'clients'],
  ['tenants', t('tenants.title'), Tenants, 'M3 21V3h10v6h8v12zM5 5v14h6V5zm8 6v8h6v-8z'],
  ['refusals', t('common.refusedConnections'), Refusals, 'M12 2a10 10 0 1 0 0 20 10 10 0 0 0 0-20zm0 2a8 8 0 0 1 4.900 1.700L5.700 16.900A8 8 0 0 1 12 4zm0 16a8 8 0 0 1-4.900-1.700L18.300 7.100A8 8 0 0 1 12 20z'],
  ['topics', t('topics.title'), Topics, 'M3 3h8v5H8v4h5v-2h8v5h-8v-1H8v4h5v-1h8v5h-8v-2H6V8H3z'],
  ['traffic', t('traffic.title'), BusiestTopics, '', 'topics'],
  ['retained', t('common.retainedMessages'), Retained, 'M6 2h12v20l-6-4-6 4zm2 2v14.300l4-2.700 4 2.700V4z'],
  ['delayed', t('delayed.title'), DelayedMessages, 'M6 2h12v6l-4 4 4 4v6H6v-6l4-4-4-4zm2 2v3.200l4 4 4-4V4z'],
  ['recall', t('recall.title'), Recall, 'M9 4v4h6a6 6 0 0 1 0 12H8v-2h7a4 4 0 0 0 0-8H9v4L3 9z'],
  ['subscriptions', t('common.subscriptions'), Subscriptions, 'M4 5h9v2H4zm0 6h7v2H4zm0 6h9v2H4zm11-9 5 4-5 4v-3h-2v-2h2z'],
  ['groups', t('subscriptions.groups'), SharedGroups, '', 'subscriptions'],
  ['declared', t('declared.title'), DeclaredGroups, '', 'subscriptions'],
  ['group', t('receivers.sharedGroup'), SharedGroup, '', 'subscriptions'],
  ['receivers', t('frame.subscribers'), Receivers, '', 'subscriptions'],
  ['messages', t('common.mqttClient'), Messages, 'M3 4h18v13H8l-5 4zm2 2v10.800L7.300 15H19V6z'],
  ['bridges', t('common.bridges'), Bridges, 'M2 6h20v2h-2v10h-2v-2a6 6 0 0 0-12 0v2H4V8H2z'],
  ['sinks', t('sinks.title'), Sinks, 'M11 2h2v9l3-3 1.400 1.400L12 14.800 6.600 9.400 8 8l3 3zM3 14h2v5h14v-5h2v7H3z'],
  ['sources', t('sources.title'), Sources, 'M11 15h2V6l3 3 1.400-1.400L12 2.200 6.600 7.600 8 9l3-3zM3 14h2v5h14v-5h2v7H3z'],
  ['validations', t('validations.title'), Validations, 'M4 3h16v18H4zm2 2v14h12V5zm4.500 11L7 12.500l1.400-1.400 2.100 2.100 5.100-5.100L17 9.500z'],
  ['dead-letters', t('common.deadLetters'), DeadLetterQueues, 'M2 5h20v14H2zm2 2v.500l8 5 8-5V7zm0 2.900V17h16V9.900l-8 5z'],
  ['users', t('common.users'), Users, 'M12 3a4.500 4.500 0 1 1 0 9 4.500 4.500 0 0 1 0-9zM3 21c0-4 4-7 9-7s9 3 9 7z'],
  ['acl', t('acl.title'), AclRules, 'M12 2l8 3v6c0 5-3.400 9.400-8 11-4.600-1.600-8-6-8-11V5zm0 2.100L6 6.400V11c0 3.900 2.500 7.400 6 8.900z'],
  ['bans', t('bans.title'), Bans, 'M12 2a10 10 0 1 0 0 20 10 10 0 0 0 0-20zm-6 8h12v4H6z'],
  ['tokens', t('tokens.title'), Tokens, 'M7 7a5 5 0 0 1 4.900 4H22v2h-2v3h-2v-3h-6.100A5 5 0 1 1 7 7zm0 3a2 2 0 1 0 0 4 2 2 0 0 0 0-4z'],
  ['listeners', t('configuration.listeners'), Listeners, 'M8 2h2v5h4V2h2v5h2v6l-4 4v5h-4v-5l-4-4V7h2z'],
  ['backup', t('backup.title'), Backup, 'M3 3h18v5H3zm1 7h16v11H4zm5 3v2h6v-2z'],
  ['configuration', t('common.configuration'), Configuration, 'M3 6h9v2H3zm13 0h5v2h-5zm-3-2h2v6h-2zM3 16h4v2H3zm8 0h10v2H11zm-3-2h2v6H8z'],
  ['changes', t('common.auditLog'), Changes, 'M12 3a9 9 0 1 1-9 9h2a7 7 0 1 0 2-4.900L9.500 9.500H3V3l2.600 2.600A9 9 0 0 1 12 3zm-1 4h2v5l3.500 2-1 1.700L11 13z'],
];

/** The headings of the menu, by the first page of each group. */
const GROUPS = {topics: t('frame.messages'), bridges: t('frame.integration'), users: t('frame.access'), listeners: t('frame.administration')};

function route() {
  const [path, query] = location.hash.replace(/^#\/?/, '').split('?');
  return {page: path || 'overview', parameters: Object.fromEntries(new URLSearchParams(query ?? ''))};
}

function Icon({path}) {
  return html`<svg viewBox="0 0 24 24" width="20" height="20" aria-hidden="true"><path d=${path} fill-rule="evenodd" /></svg>`;
}

function Language() {
  return html`<label class="language"><span class="hidden">Language / 语言</span>
    <select value=${language} onChange=${(event) => choose(event.target.value)}>
      ${Object.entries(languages).map(([tag, name]) => html`<option value=${tag} lang=${tag}>${name}</option>`)}
    </select></label>`;
}

function Frame() {
  const [at, setAt] = useState(route());
  const [open, setOpen] = useState(false);
  const me = useAnswer('me', sessionSeconds);
  const hasTenants = useAnswer(me.answer && 'tenants?limit=0', TENANTS_SECONDS).answer?.enabled;
  setSignedIn(Boolean(me.answer?.signedIn));
  useEffect(() => {
    function moved() {
      const next = route();
      setOpen(false);
      setAt((before) => {
        if (before.page !== next.page) {
          scrollTo(0, 0);
          // A screen reader begins with the heading of the page that has come.
          requestAnimationFrame(() => document.querySelector('h1')?.focus({preventScroll: true}));
        }
        return next;
      });
    }
    addEventListener('hashchange', moved);
    return () => removeEventListener('hashchange', moved);
  }, []);
  const shown = PAGES.find(([name]) => name === at.page) ?? PAGES[0];
  const Page = shown[2];
  const marked = shown[4] ?? shown[0];
  return html`
    <a class="skip" href="#main" onClick=${(event) => {
      event.preventDefault();
      document.getElementById('main').focus();
    }}>${t('frame.skipContent')}</a>
    <header class="bar"><button class="quiet menu" aria-expanded=${open} aria-controls="menu" onClick=${() => setOpen(!open)}>
      <${Icon} path="M3 6h18v2H3zm0 5h18v2H3zm0 5h18v2H3z" /><span class="hidden">${t('frame.menu')}</span></button><b>Covey</b>
      <span class="faint">${shown[1]}</span></header>
    <nav id="menu" class=${open ? 'open' : ''} aria-label=${t('frame.pages')}>
      <div class="brand">Covey<small title=${t('configuration.cluster')}>${me.answer?.cluster === 'covey' ? null : me.answer?.cluster}</small></div>
      ${PAGES.filter((page) => page[3] && (hasTenants || page[0] !== 'tenants')).map(([name, title, , icon]) => html`
        ${GROUPS[name] && html`<div class="group">${GROUPS[name]}</div>`}
        <a href=${address(name)} aria-current=${name === marked ? 'page' : undefined}><${Icon} path=${icon} />${title}</a>`)}
      <div class="foot">
        ${me.answer && html`<div class="who caller">
          <span title=${`${caller(me.answer.user) ?? t('frame.localUser')} · ${ROLES[me.answer.role]}`}>
            ${caller(me.answer.user) ?? t('frame.localUser')} · ${ROLES[me.answer.role]}</span>
          ${me.answer.signedIn && html`<button class="quiet" onClick=${signOut}>${t('frame.signOut')}</button>`}</div>`}
        <div class="who tools"><${Language} /><a href="manual/docs/README.md" target="_blank" rel="noopener">${t('frame.manual')}</a></div>
      </div>
    </nav>
    <main id="main" tabindex="-1">
      ${me.failure && !me.answer && html`<${Failure} failure=${me.failure} again=${me.reload} />`}
      ${me.failure?.status === 0 && me.answer && html`<${Notice} kind="bad" live className="stale" title=${t('frame.disconnected', {node: me.answer.node})} />`}
      ${me.answer && html`<${TenantsEnabled.Provider} value=${hasTenants}>
        <${Page} key=${shown[0] + (at.parameters.id ?? '')} me=${me.answer} mayChange=${me.answer.role === 'operate'}
          mayKick=${['operate', 'support'].includes(me.answer.role)} ...${at} /><//>`}
    </main>`;
}

if (location.search === '?signed-in') {
  history.replaceState(null, '', location.pathname + location.hash);
}
document.documentElement.lang = language;
keepFocus();
render(html`<${Frame} />`, document.getElementById('page'));
