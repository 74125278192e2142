/** Programs that {@code image.sh} compiles and runs while it builds the image. They are not shipped. */
package org.gatun.tools.build;
