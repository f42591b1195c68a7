// For LD_PRELOAD: SQLite runs out of memory when it holds more than a few hundred pages.
#include <sqlite3.h>

__attribute__((constructor)) static void limit_heap(void) {
  sqlite3_hard_heap_limit64(500000);
}
