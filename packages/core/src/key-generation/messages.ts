/**
 * Encodes and decodes the questions and answers that cosigners exchange during a key generation.
 */

import { FORMATS, isProblem } from '@quorumsign/base';
import { KeyAnswer, KeyQuestion } from '../gen/cosigner/key-generation.js';
import { decodeVersioned } from '../signing/wire/peer-decoding.js';

/** The byte `{`. All other questions between cosigners are JSON objects, so they begin with it. */
const JSON_FIRST_BYTE = 0x7b;
/** The problem text in a peer's answer is cut to this many characters. */
const PROBLEM_CHARS_MAX = 500;
const VERSIONED = { format: 'keyGeneration', field: 4 } as const;
const { version } = FORMATS.keyGeneration;

export function isKeyQuestion(question: Uint8Array): boolean {
  return question[0] !== JSON_FIRST_BYTE;
}

export function encodeQuestion(question: Partial<KeyQuestion>): Uint8Array {
  return KeyQuestion.encode({ prepare: undefined, begin: undefined, look: undefined, ...question, version }).finish();
}

/** @throws Problem `NEWER_RELEASE`, `FRAME_MALFORMED` */
export function decodeQuestion(bytes: Uint8Array): KeyQuestion {
  return decodeVersioned(VERSIONED, KeyQuestion, bytes);
}

export function encodeAnswer(answer: Partial<KeyAnswer>): Uint8Array {
  return KeyAnswer.encode({ problem: '', ready: undefined, progress: undefined, ...answer, version }).finish();
}

/**
 * Decodes a peer's answer. For malformed bytes it returns an answer with `problem` set, and does
 * not throw.
 */
export function decodeAnswer(bytes: Uint8Array): KeyAnswer {
  try {
    const answer = decodeVersioned(VERSIONED, KeyAnswer, bytes);
    return { ...answer, problem: answer.problem.slice(0, PROBLEM_CHARS_MAX) };
  } catch (error) {
    if (!isProblem(error, 'peer-input')) throw error;
    return {
      problem: error.code === 'NEWER_RELEASE' ? error.message : 'its answer cannot be read',
      ready: undefined,
      progress: undefined,
    };
  }
}
