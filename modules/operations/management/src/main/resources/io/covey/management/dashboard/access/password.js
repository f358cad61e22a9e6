// Sets the password of an MQTT user at all nodes.
import {html} from '../common/page.js';
import {useState} from '../lib/hooks.js';
import {ask} from '../common/api.js';
import {t} from '../i18n/text.js';
import {Applied, Dialog, Failure, Field, Notice, Said, address, useWork} from '../common/parts.js';
import {ShadowWarning} from './authentication.js';
import {ConnectedClients} from './connected-clients.js';

function PasswordDialog({user, version, close, done}) {
  const [password, setPassword] = useState('');
  const work = useWork(async () => {
    const result = await ask(`users/${encodeURIComponent(user)}`, {method: 'PUT', body: {password}, version});
    done?.();
    return result;
  });
  return html`<${Dialog} title=${t('password.setPassword')} close=${close}>
    ${work.result ? html`<${Applied} result=${work.result} title=${t('password.passwordSet')}>${t('password.clientsNowAuthenticate')}<//>
      <button class="main" onClick=${close}>${t('common.close')}</button>` : html`
      <form class="stack" onSubmit=${(event) => {
        event.preventDefault();
        work.run();
      }}>
        <p>${t('password.createsUser')} <b><${Said} text=${user} /></b></p>
        <${Notice} kind="warning" title=${t('password.sharedTitle')}>${t('password.sharedDetail')}
          ${' '}<a href=${address('clients', {user})}>${t('password.showClients')}</a><//>
        <${ConnectedClients} type="user" value=${user} />
        <${ShadowWarning} />
        <${Field} label=${t('password.newPassword')}><input type="password" required value=${password} autocomplete="new-password" onInput=${(event) => setPassword(event.target.value)} /><//>
        ${work.failure && html`<${Failure} failure=${work.failure} />`}
        <div class="actions"><button class="main" disabled=${work.busy}>${t('common.save')}</button><button type="button" onClick=${close}>${t('common.cancel')}</button></div>
      </form>`}
  <//>`;
}

export function SetPassword({user, version, done}) {
  const [open, setOpen] = useState(false);
  return html`<button class="small" onClick=${() => setOpen(true)}>${t('password.setPassword')}</button>
    ${open && html`<${PasswordDialog} user=${user} version=${version} close=${() => setOpen(false)} done=${done} />`}`;
}
