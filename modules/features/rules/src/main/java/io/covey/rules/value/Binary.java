package io.covey.rules.value;

/**
 * Data that its payload format declares to be bytes. Functions and operators take it like any string. JSON always has it
 * in Base64, because a choice by content would give two values the same text.
 */
@SuppressWarnings("ArrayRecordComponent") // never modified, and compared by Comparison
public record Binary(byte[] bytes) {}
