/**
 * Cap'n Proto schemas. A .capnp file is parsed into declarations. A struct is resolved and laid out when it is first used, so a file that
 * is imported only for annotations is never read.
 */
@NullMarked
package io.millrace.formats.capnproto.schema;

import org.jspecify.annotations.NullMarked;
