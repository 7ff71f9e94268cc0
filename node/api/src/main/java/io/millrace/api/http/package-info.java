/** What both ends of an HTTP connection know: credentials and compression. */
@NullMarked
package io.millrace.api.http;

import org.jspecify.annotations.NullMarked;
