#include "server/backend/read/row_scan.h"

#include <doctest/doctest.h>

#include "tests/unit/backend/sample_rows.h"
#include "tests/unit/common/temp_dir.h"

using namespace quorate;
using namespace quorate::backend;
using namespace quorate::backend::testing;

TEST_CASE("a row scan") {
  const TempDir dir;
  const std::string path = dir.file("table.db");
  BackendWriter writer{options_for(path)};
  const std::vector rows{put_row(1, "a", "x"), put_row(2, "b", ""), put_row(7, "c", "yz")};
  (void)writer.write({batch_of(rows, 1)});
  Database database{path, Database::Access::scan};
  RowScan scan{database, RowScan::Reads::bytes};

  SUBCASE("the scan resumes after a pause, and stays at its end") {
    std::string seen;
    for (int i = 0; i < 3; ++i) {
      scan.resume([&](const RowScan::Row& row) {
        seen.append(row.key).append("=").append(row.value).append(" ");
        return row.key == "b" ? RowScan::Then::pause : RowScan::Then::go_on;
      });
      seen += '|';
    }
    CHECK(seen == "a=x b= |c=yz ||");
  }
  SUBCASE("the scan passes on an exception of its visitor") {
    const auto fail = [](const RowScan::Row&) -> RowScan::Then { throw std::bad_alloc{}; };
    CHECK_THROWS_AS(scan.resume(fail), std::bad_alloc);
  }
}
