/** Reads XML and YAML files of ClickHouse's shape into one tree, with their overlays and substitutes. Knows no key. */
@NullMarked
package io.millrace.api.configfile;

import org.jspecify.annotations.NullMarked;
