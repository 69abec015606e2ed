// Tells a student to keep their link, and lets them choose whether this browser remembers them.
import { byID, call, guarded, make, preference, show } from './common.js';

export const accountNotice = make('p', { hidden: true });

/**
 * The link is not on the page, where a neighbor or a screenshot would get it.
 * @param {string} link
 */
export function copyButton(link) {
  const button = make('button', { ariaLive: 'polite', onblur: () => show(button, 'Copy link') }, 'Copy link');
  button.onclick = async () => {
    try {
      await navigator.clipboard.writeText(link);
      show(button, 'Copied');
    } catch { // plain HTTP has no clipboard
      prompt('Copy your personal link:', link);
    }
  };
  return button;
}

export async function setUpAccount() {
  /** @type {{ name: string, link: string, user: string }} */
  const me = await call('me');
  if (me.user) return show(byID('record-account'), make('p', {}, `Your school signed you in as ${me.user}.`));

  const box = make('input', { type: 'checkbox' });
  /** @param {boolean} stay */
  const remember = async stay => {
    await call('remember', stay);
    preference('remembered', stay ? me.name : '');
    sessionStorage.setItem('kuberow asked', me.name);
    box.checked = stay;
    accountNotice.hidden = true;
  };
  box.addEventListener('change', guarded(() => remember(box.checked)));
  show(byID('record-account'), make('label', { className: 'switch' }, box, ' Stay signed in after the browser closes'));

  show(accountNotice, 'Keep your personal link. You need it to come back.', copyButton(me.link),
    make('button', { onclick: guarded(() => remember(true)) }, 'My computer: stay signed in'),
    make('button', { onclick: guarded(() => remember(false)) }, 'Shared computer: I will sign out'));
  if (preference('remembered') === me.name) return remember(true);
  accountNotice.hidden = sessionStorage.getItem('kuberow asked') === me.name;
}
