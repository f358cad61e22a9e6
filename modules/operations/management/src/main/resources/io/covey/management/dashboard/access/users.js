// The MQTT users of the cluster and of the password file, and their roles.
import {html} from '../common/page.js';
import {useState} from '../lib/hooks.js';
import {ask, useAnswer, withQuery} from '../common/api.js';
import {naturally, t} from '../i18n/text.js';
import {Answered, Badge, Card, Field, Notice, Said, Table, Title} from '../common/parts.js';
import {Change, linesOf, writeReviewed} from '../common/change.js';
import {useCursor} from '../common/controls.js';
import {effectOf} from '../common/effect.js';
import {Removal, target} from '../common/removal.js';
import {ConnectedClients} from './connected-clients.js';
import {SetPassword} from './password.js';
import {ImportUsers} from './user-import.js';
import {ExportCsv} from '../common/csv.js';
import {Attributes, AuthenticationChains, ShadowWarning} from './authentication.js';

const PER_PAGE = 100;

const pathOf = (user) => `users/${encodeURIComponent(user)}`;
const rulesOf = (owner) => owner.rules.length === 0 ? '–' : owner.rules.map((rule) => html`<div><code><${Said} text=${rule} /></code></div>`);
/** A user without a password authenticates by a method that may supply rules. */
const lacksRules = (user) => !user.deleted && !user.noPassword && user.rules.length + user.roles.length === 0;

function attributesOf(text) {
  return Object.fromEntries(linesOf(text).map((line) => line.match(/^([^=]*)=?(.*)$/).slice(1).map((part) => part.trim())));
}

/** Fails for a name that is taken, whose preview would show the effect of replacing its owner. */
function requireNew(name, existing) {
  if (existing.some((each) => each.name === name && !each.deleted)) {
    throw new Error(String(t('users.nameExists', {name})));
  }
}

function RulesField({rules = []}) {
  return html`<${Field} label=${t('acl.rules')} hint=${t('users.rulesHint')}>
    <textarea name="rules" defaultValue=${rules.join('\n')} placeholder="allow publish meters/%u/#" spellcheck=${false} /><//>`;
}

/** Adds a user, or edits the rules and roles of `user`. */
function EditUser({user, roles, done}) {
  const [noPassword, setNoPassword] = useState(false);
  const profile = (fields, form) => ({rules: linesOf(fields.rules), roles: form.getAll('role'), attributes: attributesOf(fields.attributes)});
  async function review(fields, form) {
    if (!user) {
      requireNew(fields.name, (await ask(withQuery('users', {contains: fields.name, limit: PER_PAGE}))).entries);
    }
    return effectOf({user: {name: user?.name ?? fields.name, ...profile(fields, form)}});
  }
  function send(fields, form, reviewed) {
    const body = {password: fields.password, noPassword: noPassword || undefined, ...profile(fields, form)};
    return writeReviewed('PUT', pathOf(user?.name ?? fields.name), body, reviewed, {version: user?.version, createsOnly: !user});
  }
  return html`<${Change} text=${user ? t('acl.edit') : t('common.addUser')} kind=${user ? 'small' : 'main'} send=${send} review=${review} done=${done}>
    ${user ? html`<p><b><${Said} text=${user.name} /></b></p><p>${t('users.appliesInPlace')}</p>` : html`
      <${Field} label=${t('common.user')}><input name="name" required autocomplete="off" spellcheck=${false} /><//>
      <${Field} label=${t('password.newPassword')}><input name="password" type="password" required disabled=${noPassword} autocomplete="new-password" /><//>
      <label class="check"><input type="checkbox" checked=${noPassword} onChange=${(event) => setNoPassword(event.target.checked)} />${t('users.withoutPassword')}</label>
      ${!noPassword && html`<${ShadowWarning} />`}`}
    <${RulesField} rules=${user?.rules} />
    <${Field} label=${t('users.attributes')} hint=${t('users.attributesHint')}><textarea name="attributes" rows="2" placeholder="site=oslo" spellcheck=${false}
      defaultValue=${Object.entries(user?.attributes ?? {}).map((pair) => pair.join('=')).join('\n')} /><//>
    ${roles.map(({name}) => html`<label class="check">
      <input type="checkbox" name="role" value=${name} defaultChecked=${user?.roles.includes(name)} />${t('users.roleNamed', {name})}</label>`)}
  <//>`;
}

/** @param {{warnings: string[]}} response */
function warningsOf({warnings}) {
  return warnings.map((warning) => html`<${Notice} kind="warning"><${Said} text=${warning} max=${400} /><//>`);
}

function UserActions({user, roles, done}) {
  return html`<div class="actions tight">
    ${!user.deleted && html`<${EditUser} user=${user} roles=${roles} done=${done} /><${SetPassword} user=${user.name} version=${user.version} done=${done} />`}
    ${(!user.deleted || user.deletionIncomplete) && html`<${Removal} text=${t('common.delete')} title=${t('users.deleteUser')} done=${done}
        targets=${[target('DELETE', pathOf(user.name), {}, undefined, user.version)]} newMessages="withNewMessages" examples=${(response) => response.sessions ?? []} remark=${warningsOf}><p><b><${Said} text=${user.name} /></b></p><p>${t('users.clientsNoLonger')}</p>
        <${ConnectedClients} type="user" value=${user.name} /><//>`}
    ${user.source === 'cluster' && (user.inFile || user.deleted) && !user.deletionIncomplete && html`<${Change} text=${t('configuration.reset')} confirm=${t('configuration.reset')} done=${done}
      send=${() => ask(`${pathOf(user.name)}/override`, {method: 'DELETE', version: user.version})}><p>${t('users.resetEffect')}</p>
      <${ConnectedClients} type="user" value=${user.name} /><//>`}
  </div>`;
}

function EditRole({role, done}) {
  const send = (fields, form, reviewed) => writeReviewed('PUT', `roles/${encodeURIComponent(role?.name ?? fields.name)}`,
    {rules: linesOf(fields.rules)}, reviewed, {version: role?.version, createsOnly: !role});
  async function review(fields) {
    if (!role) {
      requireNew(fields.name, (await ask('roles')).roles);
    }
    return effectOf({role: {name: role?.name ?? fields.name, rules: linesOf(fields.rules)}});
  }
  return html`<${Change} text=${role ? t('acl.edit') : t('users.addRole')} send=${send} review=${review} done=${done}>
    ${role ? html`<p><b>${role.name}</b></p><p>${t('users.appliesInPlace')}</p>`
      : html`<${Field} label=${t('bridges.name')}><input name="name" required spellcheck=${false} /><//>`}
    <${RulesField} rules=${role?.rules} />
  <//>`;
}

function Roles({found, users, mayChange}) {
  return html`<${Card} title=${t('users.roles')} actions=${mayChange && html`<${EditRole} done=${found.reload} />`}>
    <${Answered} from=${found}>${(answer) => html`
      <${Table} label=${t('users.roles')} rows=${answer.roles} keyOf=${(role) => role.name} empty=${t('users.noRoles')} columns=${[
        [t('bridges.name'), (role) => role.name],
        [t('acl.rules'), rulesOf],
        ['', (role) => mayChange && html`<div class="actions tight"><${EditRole} role=${role} done=${found.reload} />
          ${!users.some((user) => user.roles.includes(role.name)) && html`<${Change} text=${t('common.delete')} confirm=${t('common.delete')} kind="small danger" done=${found.reload}
            send=${() => ask(`roles/${encodeURIComponent(role.name)}`, {method: 'DELETE', version: role.version})}><p><b>${role.name}</b></p><//>`}</div>`],
      ]} />`}<//><//>`;
}

function Source({user}) {
  if (user.deleted) {
    return html`<${Badge} kind="warning">${user.deletionIncomplete ? t('users.deletionIncomplete') : t('users.deleted')}<//>`;
  }
  return user.source === 'cluster' ? html`<${Badge} kind="info">${t('users.cluster')}<//>` : html`<${Badge}>${t('configuration.file')}<//>`;
}

export function Users({mayChange}) {
  const [contains, setContains] = useState('');
  const [after, pager] = useCursor(contains);
  const found = useAnswer(withQuery('users', {contains, limit: PER_PAGE, after}));
  const foundRoles = useAnswer('roles');
  const roles = foundRoles.answer?.roles ?? [];
  return html`<${Title} text=${t('common.users')}><${ExportCsv} path="users" list="entries" query=${{contains}} paged />${mayChange && html`<${ImportUsers} done=${found.reload} /><${EditUser} roles=${roles} done=${found.reload} />`}<//>
    ${found.answer?.anonymousAllowed && html`<${Notice} kind="warning" title=${t('users.anonymousTitle')}>${t('users.anonymousDetail')}<//>`}
    <${Card}>
      <form class="filters" role="search" onSubmit=${(event) => event.preventDefault()}>
        <${Field} label=${t('configuration.search')}><input type="search" value=${contains} onInput=${(event) => setContains(event.target.value)} /><//>
      </form>
      <${Answered} from=${found}>${(answer) => html`
        <${Table} label=${t('common.users')} rows=${answer.next ? answer.entries : naturally(answer.entries, (user) => user.name)} keyOf=${(user) => user.name} empty=${t('users.noUsers')} columns=${[
          [t('common.user'), (user) => html`<${Said} text=${user.name} />`],
          [t('configuration.source'), (user) => html`<${Source} user=${user} /> ${user.noPassword && html`<${Badge}>${t('users.noPassword')}<//>`}`],
          [t('users.roles'), (user) => user.roles.join(', ') || '–'],
          [t('acl.rules'), (user) => answer.refusesWithoutRules && lacksRules(user) ? html`<${Badge} kind="warning">${t('users.refused')}<//>` : rulesOf(user)],
          [t('users.attributes'), (user) => Object.keys(user.attributes ?? {}).length > 0 ? html`<${Attributes} attributes=${user.attributes} />` : '–'],
          ['', (user) => mayChange && foundRoles.answer && html`<${UserActions} user=${user} roles=${roles} done=${found.reload} />`],
        ]} />
        ${(answer.next || after) && html`<p class="faint">${t('users.showing', {n: answer.entries.length, all: answer.total})}</p>`}${pager(answer.next)}`}<//><//>
    <${Roles} found=${foundRoles} users=${found.answer?.entries ?? []} mayChange=${mayChange} />
    <${AuthenticationChains} />`;
}
