/**
 * Tests every call of the C and Java client libraries against both engines. {@link org.gatun.test.api.ApiTest} runs
 * scripts of calls and compares the results. {@link org.gatun.test.api.ApiDriver} is the Java client, and
 * {@code src/test/c/api} the C client.
 */
package org.gatun.test.api;
