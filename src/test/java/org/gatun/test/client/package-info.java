/**
 * Tests of behavior that only Java clients can observe, run against a C and a Gatun engine in one ring.
 * {@link org.gatun.test.api.ApiTest} covers what C clients observe too.
 */
package org.gatun.test.client;
