/** What surrounds the values (byte order marks, line ends, delimiters, templates, JSON documents), and how each value is escaped. */
@NullMarked
package io.millrace.formats.layout;

import org.jspecify.annotations.NullMarked;
