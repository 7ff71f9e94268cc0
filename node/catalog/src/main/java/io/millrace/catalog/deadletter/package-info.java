/** What definitions say about messages that fail: the error modes of views, and the tables of dead letters. */
@NullMarked
package io.millrace.catalog.deadletter;

import org.jspecify.annotations.NullMarked;
