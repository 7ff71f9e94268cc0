/**
 * Probes this node's links and its disk, and drains the node while it cannot do its share. {@link io.millrace.coordination.link} has the
 * steps and the decisions.
 */
@NullMarked
package io.millrace.server.link;

import org.jspecify.annotations.NullMarked;
