/**
 * HTTP requests that the node itself makes: to schema registries and to the issuer of tokens.
 */
@NullMarked
package io.millrace.server.outbound;

import org.jspecify.annotations.NullMarked;
