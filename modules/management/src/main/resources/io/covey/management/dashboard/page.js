// The page library: html`<b>${text}</b>` makes a part of the page. Texts in it stay texts.
import {h} from './preact.js';
import htm from './htm.js';

export {render} from './preact.js';
/** @type {(strings: TemplateStringsArray, ...values: unknown[]) => object} */
export const html = htm.bind(h);
