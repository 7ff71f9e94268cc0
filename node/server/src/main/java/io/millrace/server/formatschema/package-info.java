/** Gives formats the schemas that are not in their data: from schema registries over HTTP, and from files. */
@NullMarked
package io.millrace.server.formatschema;

import org.jspecify.annotations.NullMarked;
