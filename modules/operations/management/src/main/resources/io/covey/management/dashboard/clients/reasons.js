// Reasons and advice of the server, in the user's language.
import {html} from '../common/page.js';
import {Prose} from '../common/parts.js';
import {localized} from '../i18n/text.js';

/** Why a connection was refused or has ended. */
export function why(event) {
  return localized('cause', event.messageId, event.why, event.messageValues);
}

/** What to do about it. */
export function remedy(event) {
  return html`<${Prose} text=${localized('remedy', event.messageId, event.remedy)} />`;
}
