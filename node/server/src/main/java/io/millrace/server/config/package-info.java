/**
 * The node's configuration: XML or YAML files of ClickHouse's shape, merged with {@code conf.d/} and {@code config.d/}, then
 * checked key by key. An unknown key fails the start with a message, because a misspelt one would be silently ignored.
 */
@NullMarked
package io.millrace.server.config;

import org.jspecify.annotations.NullMarked;
