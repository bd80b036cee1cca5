/**
 * Puts text on the clipboard. Throws an Error with a sentence for the user if the browser refuses.
 *
 * @param {string} text
 */
export async function copy(text) {
  try {
    await navigator.clipboard.writeText(text);
  } catch {
    // Browsers offer that API only with https or on localhost.
    copyBySelection(text);
  }
}

/** @param {string} text */
function copyBySelection(text) {
  const focused = document.activeElement;
  // Some browsers copy only if something is selected. The listener supplies the text, because a field would change its line ends.
  const field = document.createElement('textarea');
  field.className = 'offscreen';
  field.value = ' ';
  field.addEventListener('copy', event => {
    event.clipboardData?.setData('text/plain', text);
    event.preventDefault();
  });
  document.body.append(field);
  field.select();
  const hasCopied = document.execCommand('copy');
  field.remove();
  if (focused instanceof HTMLElement) {
    focused.focus({preventScroll: true});
  }
  if (!hasCopied) {
    throw new Error('The browser did not allow copying.');
  }
}
