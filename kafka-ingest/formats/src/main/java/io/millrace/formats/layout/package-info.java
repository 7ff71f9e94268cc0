/** What surrounds the values in CustomSeparated, Template, Regexp and JSON documents, and how each value is escaped. */
@NullMarked
package io.millrace.formats.layout;

import org.jspecify.annotations.NullMarked;
