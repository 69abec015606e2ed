// The student's requests for help, and the staff's replies. The teacher's form shows replies in the same way.
import { byID, call, guarded, make, sentence, show } from './common.js';

/** @typedef {{ id: number, at: number, author: string, question: string, text: string, read: boolean }} Reply */

const MAX_QUESTION_LENGTH = 200; // as in help.go, which would cut a longer one

/** @type {Set<number>} The replies that this page marked as read. A view that was already on its way still has them. */
const read = new Set();
/** @type {Reply[]} Those of the last view. */
let newest = [];

/**
 * Returns a reply as plain text, below its author, its time and the question.
 * @param {Reply} reply
 * @param {Node | string} status
 */
export function replyElement({ at, author, question, text }, status) {
  const time = new Date(at * 1000).toLocaleString([], { dateStyle: 'medium', timeStyle: 'short' });
  const about = make('span', { className: 'spacer' },
    make('b', {}, author), ' replied', ...question ? [' to ', make('q', {}, question)] : [],
    make('span', { className: 'soft' }, ` · ${time}`));
  return make('div', { className: 'reply' },
    make('div', { className: 'bar' }, about, status), make('p', { dir: 'auto' }, text));
}

/**
 * Shows the student's unread replies, with the newest first. Those that are already shown keep their elements, so
 * that a screen reader announces only the new one.
 * @param {Reply[]} replies
 */
export function showReplies(replies) {
  const unread = replies.filter(({ id }) => !read.has(id));
  const list = byID('unread-replies');
  for (const shown of [...list.children]) {
    if (!unread.some(reply => shown.id === `reply-${reply.id}`)) shown.remove();
  }
  for (const reply of unread.filter(({ id }) => !document.getElementById(`reply-${id}`))) {
    const onclick = guarded(async () => {
      await call(`replies/${reply.id}/read`, {});
      read.add(reply.id);
      showReplies(newest);
      byID('help').focus(); // the button had the focus
    });
    const element = replyElement(reply, make('button', { onclick }, 'Mark as read'));
    element.id = `reply-${reply.id}`;
    list.prepend(element);
    byID('replies').scrollTop = 0;
  }
  show(byID('unread'), unread.length > 1 ? `${unread.length} unread replies` : ''); // a long one can hide the others
  newest = replies;
}

/** Opens the form for a question, which also lists the earlier replies. It keeps the text until that is sent. */
export async function askForHelp() {
  /** @type {Reply[]} */
  const earlier = await call('replies');
  const dialog = byID('asking', HTMLDialogElement);
  const editor = byID('question', HTMLTextAreaElement);
  show(byID('earlier-replies'), ...earlier.toReversed().map(reply => replyElement(reply, '')));
  show(byID('asking-error'));
  byID('cancel-asking').onclick = () => dialog.close();
  dialog.onsubmit = async event => {
    event.preventDefault();
    const question = editor.value.trim().replace(/\s+/g, ' ');
    const { length } = [...question];
    try {
      if (length > MAX_QUESTION_LENGTH) {
        throw new Error(`the question has ${length} characters, but the limit is ${MAX_QUESTION_LENGTH}`);
      }
      await call('help', { waiting: true, question });
      editor.value = '';
      dialog.close();
    } catch (error) {
      show(byID('asking-error'), sentence(error));
    }
  };
  dialog.showModal();
}
