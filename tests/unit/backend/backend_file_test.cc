// Copying and replacing the backend's file.
#include "server/backend/backend_file.h"

#include <fcntl.h>
#include <fstream>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <doctest/doctest.h>

#include "server/backend/backend_copy.h"
#include "server/backend/snapshot/replace_backend.h"
#include "tests/unit/backend/sample_rows.h"
#include "tests/unit/common/temp_dir.h"

using namespace quorate;
using namespace quorate::backend;
using namespace quorate::backend::testing;

namespace {

struct SmallFile {
  SmallFile() { write_rows(file.writer(), 1, 3, 1); }
  void make_copy() {
    REQUIRE(copy.copy_slice(file.writer().database()));
    copy.finish(file.writer().database());
  }
  Status replace() { return file.try_replace(copy.path(), BackendFile::IfUnknown::trust_locks); }

  TempDir dir;
  BackendFile file{options_for(dir.file("table.db"))};
  BackendCopy copy{file.path(), file.file()};
};

constexpr const char* kAccessAcl = "system.posix_acl_access";

// Sets u::rw,u:7:r,g::-,m::r,o::- in the format of linux/posix_acl_xattr.h.
bool try_set_acl(const std::string& path, const char* attribute) {
  constexpr char kAcl[] =
      "\2\0\0\0\1\0\6\0\0\0\0\0\2\0\4\0\7\0\0\0\4\0\0\0\0\0\0\0"
      "\20\0\4\0\0\0\0\0\40\0\0\0\0\0\0\0";
  if (::setxattr(path.c_str(), attribute, kAcl, sizeof kAcl - 1, 0) == 0) return true;
  MESSAGE("SKIPPED: needs ACLs");
  return false;
}

std::string acl_of(const std::string& path) {
  char acl[256];
  const ssize_t bytes = ::getxattr(path.c_str(), kAccessAcl, acl, sizeof acl);
  return bytes < 0 ? "" : std::string(acl, static_cast<std::size_t>(bytes));
}

}  // namespace

TEST_CASE_FIXTURE(SmallFile, "a copy keeps the file's ACL") {
  SUBCASE("it has one") {
    if (!try_set_acl(file.path(), kAccessAcl)) return;
  }
  SUBCASE("only its directory has one") {
    if (!try_set_acl(dir.path(), "system.posix_acl_default")) return;
  }
  make_copy();
  CHECK(acl_of(copy.path()) == acl_of(file.path()));
}

TEST_CASE_FIXTURE(SmallFile, "a copy does not follow a link that has its name") {
  std::ofstream{dir.file("other")} << "kept";
  std::filesystem::create_symlink("other", copy.path());
  CHECK_THROWS_AS((void)copy.copy_slice(file.writer().database()), SqliteError);
  CHECK(std::filesystem::file_size(dir.file("other")) == 4);
}

TEST_CASE_FIXTURE(SmallFile, "a copy fails if it cannot get the file's owner") {
  REQUIRE(::chmod(dir.path().c_str(), 0777) == 0);
  if (::geteuid() != 0 || ::seteuid(1234) != 0) {
    MESSAGE("SKIPPED: needs root");
    return;
  }
  CHECK_THROWS_WITH((void)copy.copy_slice(file.writer().database()),
                    doctest::Contains("with the backend's owner"));
  REQUIRE(::seteuid(0) == 0);
}

TEST_CASE_FIXTURE(SmallFile, "the backend stays usable if its successor is missing") {
  CHECK(replace().error().message == copy.path() + ": no such file or directory");
  write_rows(file.writer(), 4, 1, 2);
  CHECK(all_rows(file.writer()).size() == 4);
}

TEST_CASE_FIXTURE(SmallFile, "the backend is replaced even if somebody has deleted its -wal") {
  make_copy();
  REQUIRE(std::filesystem::remove(file.path() + "-wal"));
  CHECK(replace().has_value());
  CHECK(all_rows(file.writer()).size() == 3);
}

TEST_CASE("a successor keeps its name while the old -wal cannot be removed") {
  const TempDir dir;
  std::ofstream{dir.file("new.db")} << "new";
  std::filesystem::create_directory(dir.file("table.db-wal"));
  CHECK_THROWS_WITH(replace_backend(dir.file("new.db"), dir.file("table.db")),
                    doctest::Contains("table.db-wal: "));
  CHECK(std::filesystem::exists(dir.file("new.db")));
}

// Linux has no leases for a FIFO, as gVisor has none for any file.
TEST_CASE("another descriptor of a file is found without leases too") {
  const TempDir dir;
  REQUIRE(::mkfifo(dir.file("fifo").c_str(), 0600) == 0);
  const KeptFile file{dir.file("fifo")};
  CHECK(file.other_descriptors() != KeptFile::Others::some);
  const Descriptor other = Descriptor::open(dir.file("fifo"), O_RDWR);
  CHECK(file.other_descriptors() == KeptFile::Others::some);

  ::rlimit before{};
  REQUIRE(::getrlimit(RLIMIT_NOFILE, &before) == 0);
  for (const int spare : {0, 1}) {  // the search needs two descriptors
    const ::rlimit low{static_cast<rlim_t>(other.get() + 1 + spare), before.rlim_max};
    REQUIRE(::setrlimit(RLIMIT_NOFILE, &low) == 0);
    const KeptFile::Others found = file.other_descriptors();
    ::setrlimit(RLIMIT_NOFILE, &before);
    CHECK(found == KeptFile::Others::unknown);
  }
}
