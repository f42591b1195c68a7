// Prints the page quoratectl(1), or that of the name given, such as etcdutl. Runs at build time.
#include <cstdio>

#include "ctl/shell/help.h"
#include "ctl/tree.h"

int main(int argc, char** argv) {
  const auto root = quorate::ctl::make_tree(argc > 1 ? argv[1] : "quoratectl");
  std::fputs(quorate::ctl::manual_page(*root).c_str(), stdout);
}
