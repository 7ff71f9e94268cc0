/**
 * Runs statements: reads the text, merges settings, and hands each kind of statement to whoever does it. Behind {@link
 * io.millrace.server.query.QueryService}.
 */
@NullMarked
package io.millrace.server.statement;

import org.jspecify.annotations.NullMarked;
