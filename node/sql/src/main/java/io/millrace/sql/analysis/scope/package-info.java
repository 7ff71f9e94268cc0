/** What is known while a query is planned: the tables, columns and aliases of each SELECT, and its slots. */
@NullMarked
package io.millrace.sql.analysis.scope;

import org.jspecify.annotations.NullMarked;
