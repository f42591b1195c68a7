// The static file holds all programs, which share most of their code. Its name chooses one.
#include <string_view>

// link.sh gives these names to the programs' main functions.
extern "C" int quorate_main(int argc, char** argv);
extern "C" int quoratectl_main(int argc, char** argv);
extern "C" int quorate_wal_dump_main(int argc, char** argv);

int main(int argc, char** argv) {
  const std::string_view path = argc > 0 ? argv[0] : "";
  const std::string_view name = path.substr(path.rfind('/') + 1);
  const auto has = [name](std::string_view part) { return name.find(part) != name.npos; };
  if (has("ctl") || has("utl")) return quoratectl_main(argc, argv);
  if (has("wal-dump")) return quorate_wal_dump_main(argc, argv);
  return quorate_main(argc, argv);
}
