"""`alluxio.preload`: the active coordinator keeps folders loaded, and workers read them through Alluxio."""
