// Sets the password of an MQTT user at all nodes.
import {html} from './page.js';
import {useState} from './hooks.js';
import {ask} from './api.js';
import {t} from './text.js';
import {Applied, Dialog, Failure, Field, Said, useWork} from './parts.js';

export function PasswordDialog({user, close, done}) {
  const [name, setName] = useState(user ?? '');
  const [password, setPassword] = useState('');
  const work = useWork(async () => {
    const result = await ask(`users/${encodeURIComponent(name)}`, {method: 'PUT', body: {password}});
    done?.();
    return result;
  });
  return html`<${Dialog} title=${user === undefined ? t('common.addUser') : t('password.setPassword')} close=${close}>
    ${work.result ? html`<${Applied} result=${work.result} title=${t('password.passwordSet')}>${t('password.clientsNowAuthenticate')}<//>
      <button class="main" onClick=${close}>${t('common.close')}</button>` : html`
      <form class="stack" onSubmit=${(event) => {
        event.preventDefault();
        work.run();
      }}>
        ${user === undefined ? html`<${Field} label=${t('common.user')}><input required value=${name} autocomplete="off" onInput=${(event) => setName(event.target.value)} /><//>`
        : html`<p>${t('password.createsUser')} <b><${Said} text=${user} /></b></p>`}
        <${Field} label=${t('password.newPassword')}><input type="password" required value=${password} autocomplete="new-password" onInput=${(event) => setPassword(event.target.value)} /><//>
        ${work.failure && html`<${Failure} failure=${work.failure} />`}
        <div class="actions"><button class="main" disabled=${work.busy}>${t('common.save')}</button><button type="button" onClick=${close}>${t('common.cancel')}</button></div>
      </form>`}
  <//>`;
}

export function SetPassword({user, text, done}) {
  const [open, setOpen] = useState(false);
  return html`<button class="small" onClick=${() => setOpen(true)}>${text ?? t('password.setPassword')}</button>
    ${open && html`<${PasswordDialog} user=${user} close=${() => setOpen(false)} done=${done} />`}`;
}
