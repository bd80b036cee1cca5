// Links from the views into the manual.
import {element} from './elements.js';

const FINDINGS = '/docs/reference/findings.md';
/** As the broker's messages name a page, or a heading in it. */
const MENTION = /((?:"[\w ]+" in )?docs\/(?:guides|reference)\/[a-z-]+\.md)/;

/**
 * Makes links of the pages that a sentence names.
 *
 * @param {string} sentence
 * @returns {(string | HTMLElement)[]}
 */
export function withManualLinks(sentence) {
  return sentence.split(MENTION).map((part, index) => index % 2 ? element('a', {href: address(part)}, part) : part);
}

/** @param {string} mention */
function address(mention) {
  const [, heading] = mention.split('"');
  return `/${mention.split(' ').at(-1)}${heading ? `#${heading.toLowerCase().replaceAll(' ', '-')}` : ''}`;
}

/** @param {string} kind */
export function findingLink(kind) {
  return element('a', {href: `${FINDINGS}#row-${kind}`, title: 'Explains this in the manual'}, kind);
}
