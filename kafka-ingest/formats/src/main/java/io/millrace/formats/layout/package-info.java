/** What surrounds the values (byte order marks, headers, line ends, delimiters, templates, JSON documents), and how they are escaped. */
@NullMarked
package io.millrace.formats.layout;

import org.jspecify.annotations.NullMarked;
