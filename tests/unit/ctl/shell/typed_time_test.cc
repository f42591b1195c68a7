#include "common/text/typed_time.h"

#include <cstdlib>
#include <fstream>

#include <doctest/doctest.h>

#include "common/text/rfc3339.h"
#include "tests/unit/common/temp_dir.h"

namespace quorate::ctl {
namespace {

// Central European time, with its rule spelled out so that no database of zones is needed.
struct InCentralEurope {
  // NOLINTBEGIN(concurrency-mt-unsafe): no other thread runs
  InCentralEurope() { ::setenv("TZ", "CET-1CEST,M3.5.0,M10.5.0/3", 1); }
  ~InCentralEurope() { ::unsetenv("TZ"); }
  // NOLINTEND(concurrency-mt-unsafe)
};

std::string in_utc(std::string_view typed) {
  const auto time = parse_typed_time(typed, parse_rfc3339("2026-12-24T12:00:00Z").value());
  return time ? rfc3339(*time) : time.error().message;
}

TEST_CASE_FIXTURE(InCentralEurope, "a typed time is local unless it names its offset") {
  for (const char* typed :
       {"2026-12-24 14:05", "2026-12-24T14:05:00", " 2026-12-24  14:05\r", "2026-12-24 13:05 UTC",
        "2026-12-24T13:05:00Z", "2026-12-24 8:05-05", "2026-12-24 15:05:00 +0200",
        "2026-12-24 15:05:00+02:00", "2026-12-24 14:05:00 +0100 CET",
        "Thu, 24 Dec 2026 13:05:00 GMT", "Thu, 24 Dec 2026 14:05:00 +0100"}) {
    CHECK_MESSAGE(in_utc(typed) == "2026-12-24T13:05:00Z", typed);
  }
  CHECK(in_utc("2026-07-01 14:05:06.25") == "2026-07-01T12:05:06.25Z");
}

TEST_CASE_FIXTURE(InCentralEurope, "the output of date, Unix seconds and backup names are times") {
  for (const char* typed :
       {"Thu Dec 24 14:05:00 CET 2026", "Thu Dec 24 13:05:00 UTC 2026",
        "Thu Dec 24 02:05:00 PM CET 2026", "Thu 24 Dec 2026 02:05:00 PM CET",
        "Thu 24 Dec 13:05:00 GMT 2026", "Thu Dec 24 16:05:00 +03 2026", "14:05 CET",
        "2026-12-24T14:05:00,000000000+01:00", "\"2026-12-24T13:05:00Z\"", "1798117500",
        "@1798117500", "1798117500.000000000", "20261224T130500Z", "20261224T130500.000000000Z"}) {
    CHECK_MESSAGE(in_utc(typed) == "2026-12-24T13:05:00Z", typed);
  }
  CHECK(in_utc("Fri Dec  4 12:05:00 AM UTC 2026") == "2026-12-04T00:05:00Z");
  CHECK(in_utc("Thu Dec 24 14:05:00 EST 2026").find("not in the local") != std::string::npos);
}

TEST_CASE_FIXTURE(InCentralEurope, "the output of systemd and journalctl has times") {
  for (const char* typed :
       {"Thu 2026-12-24 14:05:00 CET", "Thu 2026-12-24 13:05:00 UTC", "Thu 2026-12-24 16:05:00 +03",
        "since Thu 2026-12-24 14:05:00 CET; 1h 5min ago", "Dec 24 14:05:00",
        "Dec 24 14:05:00.000000", "2026-12-24T14:05:00+0100"}) {
    CHECK_MESSAGE(in_utc(typed) == "2026-12-24T13:05:00Z", typed);
  }
  CHECK(in_utc("Dec 31 14:05:00") == "2025-12-31T13:05:00Z");
  const auto new_year = parse_rfc3339("2026-12-31T23:30:00Z").value();
  CHECK(rfc3339(*parse_typed_time("Jan 01 00:10:00", new_year)) == "2026-12-31T23:10:00Z");
  CHECK(rfc3339(*parse_typed_time("Dec 31 23:50:00", new_year)) == "2026-12-31T22:50:00Z");
}

TEST_CASE_FIXTURE(InCentralEurope, "the hour that summer time repeats is told by its zone") {
  CHECK(in_utc("Sun Oct 25 02:30:00 CEST 2026") == "2026-10-25T00:30:00Z");
  CHECK(in_utc("Sun Oct 25 02:30:00 CET 2026") == "2026-10-25T01:30:00Z");
  for (const char* moment : {"2026-10-25T00:30:00Z", "2026-10-25T01:30:00Z"}) {
    CHECK(in_utc(local_time(parse_rfc3339(moment).value())) == moment);
  }
}

TEST_CASE_FIXTURE(InCentralEurope, "a date alone is the start of that local day") {
  CHECK(in_utc("2026-12-24") == "2026-12-23T23:00:00Z");
}

TEST_CASE_FIXTURE(InCentralEurope, "a time of day is one of today, in its own zone") {
  for (const char* typed : {"9:05", "09:05:00", "today 09:05", "08:05Z", "10:05 +0200"}) {
    CHECK_MESSAGE(in_utc(typed) == "2026-12-24T08:05:00Z", typed);
  }
  CHECK(in_utc("00:30 +1300") == "2026-12-24T11:30:00Z");  // it is the 25th there
  CHECK(in_utc("yesterday 23:50") == "2026-12-23T22:50:00Z");
  CHECK(in_utc("yesterday") == "2026-12-22T23:00:00Z");
  const auto after_midnight = parse_rfc3339("2026-12-24T23:30:00Z").value();
  CHECK(rfc3339(*parse_typed_time("00:10", after_midnight)) == "2026-12-24T23:10:00Z");
}

TEST_CASE("a duration counts back from now") {
  for (const char* typed : {"90m", "1h30m", "1.5h ago", "90 minutes ago", "1 hour 30 min ago"}) {
    CHECK_MESSAGE(in_utc(typed) == "2026-12-24T10:30:00Z", typed);
  }
  for (const char* typed : {"7d", "1w", "6d24h", "7 days ago"}) {
    CHECK_MESSAGE(in_utc(typed) == "2026-12-17T12:00:00Z", typed);
  }
  CHECK(in_utc("an hour ago") == "2026-12-24T11:00:00Z");
  CHECK(in_utc("A day ago") == "2026-12-23T12:00:00Z");
  CHECK(in_utc("now") == "2026-12-24T12:00:00Z");
}

TEST_CASE_FIXTURE(InCentralEurope, "a time that names no single moment is refused") {
  CHECK(in_utc("2026-10-25 02:30").find("occurred twice") != std::string::npos);
  CHECK(in_utc("2026-03-29 02:30").find("did not occur") != std::string::npos);
  for (const char* typed : {"",
                            "17",
                            "-1h",
                            "1h ago x",
                            "3 months ago",
                            "99999w",
                            "25:05",
                            "2:05 PM",
                            "today x",
                            "24.12.2026 14:05",
                            "2026-02-30 14:05",
                            "2026-12-24 2:05 PM",
                            "1798117500000",
                            "Dec 24",
                            "2026-12-24 2:05 PM UTC",
                            "1677-09-22 00:00",
                            "14:5",
                            "14:05:30-123456",
                            "14:05:3",
                            "14:5:30.5",
                            "2026-12-2 14:05"}) {
    CHECK_MESSAGE(in_utc(typed).find("not a valid date and time") != std::string::npos, typed);
  }
}

// The system has only the zone files that the test writes.
struct WithoutZoneFiles : InCentralEurope {
  // NOLINTBEGIN(concurrency-mt-unsafe): no other thread runs
  WithoutZoneFiles() { ::setenv("TZDIR", zones.path().c_str(), 1); }
  ~WithoutZoneFiles() { ::unsetenv("TZDIR"); }
  static std::string in_zone(const std::string& zone, std::string_view typed = "2026-12-24 14:05") {
    ::setenv("TZ", zone.c_str(), 1);
    return in_utc(typed);
  }
  // NOLINTEND(concurrency-mt-unsafe)

  TempDir zones;
};

TEST_CASE_FIXTURE(WithoutZoneFiles, "a zone that the system lacks is not taken for UTC") {
  std::filesystem::create_directory(zones.file("Asia"));
  std::ofstream{zones.file("Poland")} << "not a zone file";
  for (const std::string zone : {"Europe/Paris", "CET", "Japan", ":Japan", "GB", "NZ-CHAT", "W-SU",
                                 "Etc/GMT+1", "+01:00", "Z1", "/no/such/file", "Asia", "Poland"}) {
    CAPTURE(zone);
    for (const char* typed : {"2026-12-24 14:05", "14:05", "yesterday"}) {
      CHECK(in_zone(zone, typed).find("lacks the time zone") != std::string::npos);
    }
    CHECK(in_zone(zone, "2026-12-24 14:05 +0100") == "2026-12-24T13:05:00Z");
    CHECK(in_zone(zone, "14:05 UTC") == "2026-12-24T14:05:00Z");
    CHECK(in_zone(zone, "1h ago") == "2026-12-24T11:00:00Z");
  }
}

TEST_CASE_FIXTURE(WithoutZoneFiles, "UTC and POSIX zones need no zone file") {
  for (const std::string zone : {"", "UTC", ":UTC", "GMT", "UTC0", "Etc/UTC", "Zulu"}) {
    CHECK_MESSAGE(in_zone(zone) == "2026-12-24T14:05:00Z", zone);
  }
  CHECK(in_zone("CET-1") == "2026-12-24T13:05:00Z");
  CHECK(in_zone("EST5EDT") == "2026-12-24T19:05:00Z");
  CHECK(in_zone("<+0530>-5:30") == "2026-12-24T08:35:00Z");
}

TEST_CASE_FIXTURE(WithoutZoneFiles, "a zone file is found by its name or its path") {
  using std::string_literals::operator""s;
  // RFC 8536 §3: no transitions, and one time type of nine hours with four bytes for its name.
  std::ofstream{zones.file("Japan")} << "TZif" << std::string(32, '\0') << "\0\0\0\1\0\0\0\4"s
                                     << "\0\0\x7e\x90\0\0JST\0"s;
  CHECK(in_zone("Japan") == "2026-12-24T05:05:00Z");
  CHECK(in_zone(":" + zones.file("Japan")) == "2026-12-24T05:05:00Z");
}

}  // namespace
}  // namespace quorate::ctl
