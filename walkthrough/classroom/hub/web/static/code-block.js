// Code in the instructions. A line break means something in YAML and in a script, so their lines scroll and never wrap.
import { make, show } from './common.js';

/**
 * Returns a button that copies a text. Plain HTTP has no clipboard API, but can copy a selection.
 * @param {string} text
 */
function copyButton(text) {
  const button = make('button', { className: 'copy', ariaLive: 'polite', onblur: () => show(button, 'Copy') }, 'Copy');
  const copyBySelection = () => {
    const area = make('textarea', { value: text, className: 'spoken' });
    button.after(area);
    area.select();
    const copied = document.execCommand('copy');
    area.remove();
    button.focus();
    return copied;
  };
  button.onclick = async () => {
    const copied = await navigator.clipboard?.writeText(text).then(() => true, () => false) || copyBySelection();
    show(button, copied ? 'Copied' : 'Not copied');
  };
  return button;
}

/** @param {HTMLElement} pre */
export const codeBlock = pre => make('div', { className: 'block' }, pre, copyButton(pre.textContent ?? ''));

/**
 * Returns a command that a click pastes. A single line continues after a space, where the style sheet marks it.
 * @param {string} command
 * @param {(command: string) => void} paste
 */
export function commandBlock(command, paste) {
  const button = make('button', { className: 'command', title: 'Paste into the terminal' });
  button.onclick = ({ detail }) => detail <= 1 && paste(command); // not again for a double click
  if (command.includes('\n')) {
    button.append(command);
  } else {
    const words = command.split(/( +)/).map((part, i) => i % 2 ? part : make('span', { className: 'word' }, part));
    button.append(make('span', { className: 'continued' }, ...words));
  }
  return make('div', { className: 'block' }, make('div', { className: 'wide' }, button), copyButton(command));
}
