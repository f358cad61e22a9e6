// The page library: html`<b>${text}</b>` makes a part of the page. Texts in it stay texts.
import {h} from './preact.js';
import htm from './htm.js';

export {render} from './preact.js';
// For type-checked files, which cannot import a library that exists only in the jar.
export {useEffect, useRef, useState} from './hooks.js';
/** @type {(strings: TemplateStringsArray, ...values: unknown[]) => object} */
export const html = htm.bind(h);
