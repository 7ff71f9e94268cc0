/**
 * What surrounds the values (byte order marks, headers, line ends, delimiters, templates, JSON documents), and how they are escaped.
 * {@link io.millrace.formats.layout.BlockEncoder} is here so that each format's package can implement it.
 */
@NullMarked
package io.millrace.formats.layout;

import org.jspecify.annotations.NullMarked;
