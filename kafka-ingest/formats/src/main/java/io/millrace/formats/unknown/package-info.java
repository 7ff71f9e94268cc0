/** The fields of messages that no column takes. Readers report those they skip to {@link io.millrace.formats.unknown.UnknownFields}. */
@NullMarked
package io.millrace.formats.unknown;

import org.jspecify.annotations.NullMarked;
