/**
 * What a running node tells of itself when somebody looks: its process, its tables, what is fetched and what is consumed. It is asked
 * by whoever reads the list of {@link io.millrace.database.meter}; nothing here runs by itself.
 */
@NullMarked
package io.millrace.database.gauge;

import org.jspecify.annotations.NullMarked;
