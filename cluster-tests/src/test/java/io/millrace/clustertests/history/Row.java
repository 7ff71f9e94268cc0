package io.millrace.clustertests.history;

/**
 * A row of a table, or a message of an output topic.
 *
 * @param id    no other message or inserted row of the history has it
 * @param value what the INSERT has written, or the version of the view's query that has made the row
 */
public record Row(long id, long value) {}
