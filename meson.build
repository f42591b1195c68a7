project(
  'quorate', 'cpp',
  version : '0.12.0',
  meson_version : '>=1.0',
  default_options : [
    'cpp_std=c++20',
    'warning_level=3',
    'buildtype=debugoptimized',
    'b_pie=true',
    'b_staticpic=false',  # libraries get -fPIE too, and so share the programs' precompiled header
    # Several files are compiled as one: reading headers took three quarters of the time. So names
    # in an anonymous namespace are unique within their folder. -Dunity=off takes each for itself.
    'unity=on',
    'unity_size=48',
  ],
)

cpp = meson.get_compiler('cpp')
if cpp.get_id() == 'gcc' and cpp.version().version_compare('<12')
  error('g++ @0@ is too old. Name g++ 12 or later in the variable CXX.'.format(cpp.version()))
endif

add_project_arguments(
  cpp.get_supported_arguments(
    '-Wshadow', '-Wnon-virtual-dtor', '-Wextra-semi', '-Wold-style-cast', '-Wcast-align',
    # Files compiled together are included, but they are not headers.
    '-Wno-subobject-linkage',
    # g++ 12 sees dangling and overlapping memory in inlined std::string code that is correct.
    '-Wno-restrict', '-Wno-stringop-overflow', '-Wno-array-bounds', '-Wno-maybe-uninitialized',
    # Our libraries are static, so nothing can replace their functions, and they may be inlined.
    '-fno-semantic-interposition',
    # Calls of memcpy and malloc take one jump instead of two.
    '-fno-plt',
    # g++ collects its garbage at twice this many kB. Its default costs a fifth of the time.
    '--param=ggc-min-heapsize=524288',
  ),
  '-DBOOST_ASIO_SEPARATE_COMPILATION', '-DBOOST_BEAST_SEPARATE_COMPILATION',
  '-DBOOST_ASIO_NO_DEPRECATED',
  # Files are named from the top in messages, wherever they were compiled.
  '-fmacro-prefix-map=@0@/../../='.format(meson.project_build_root()), '-fmacro-prefix-map=../../=',
  language : 'cpp',
)

is_sanitized = get_option('b_sanitize') != 'none'
# For the folders that read structures from mapped files.
mapped_args = []
if is_sanitized
  # These three checks take two fifths of the compiler's time. ASan still reports a null pointer.
  if get_option('quick_sanitizers')
    add_project_arguments('-fno-sanitize=null,alignment,vptr', language : 'cpp')
    mapped_args = ['-fsanitize=alignment']
  endif
  # The first report ends the program. -g1 is enough for stack traces, and compiles fastest.
  add_project_arguments(
    '-fno-sanitize-recover=all', '-g1', '-D_GLIBCXX_ASSERTIONS',
    language : 'cpp',
  )
  # TSan cannot follow Asio's fences. Without optimisation, g++ thinks that ENSURE(false) returns.
  if get_option('b_sanitize') == 'thread'
    add_project_arguments(
      cpp.get_supported_arguments('-Wno-tsan', '-Wno-return-type'),
      language : 'cpp',
    )
  endif
  # As shared libraries, the two keep separate settings, and UBSan ignores its log_path.
  if cpp.get_id() == 'gcc' and get_option('b_sanitize') == 'address,undefined'
    add_project_link_arguments('-static-libasan', '-static-libubsan', language : 'cpp')
  endif
endif

# Folders without one of these sets of flags take the build's optimisation.
is_optimised = get_option('optimization') in ['2', '3']
saves_compile_time = is_optimised and get_option('quick_build')
# For the folders that every HTTP request passes. Files compiled as one soon reach g++'s limit on
# inlining, and then even moving a string is a call.
hot_args = cpp.get_supported_arguments('--param=inline-unit-growth=150')
# For code off the request path that moves much data. -O1 compiles in two thirds of the time.
warm_args = saves_compile_time ? ['-O1'] : []
# For the rest. -Og compiles in half the time.
cold_args = saves_compile_time ? ['-Og'] : []
# For test cases. The code under test stays optimised.
test_args = ['-O0']
# For the folders that scripts/test --coverage measures. The others come from the compiler cache.
coverage_args = []
coverage_sources = []
if get_option('coverage')
  # With -g1, g++ ignores the precompiled header, and so its optimisation settings.
  coverage_args = [
    '--coverage', '-Og', '-g1', '-fprofile-update=atomic', '-fprofile-exclude-files=^/usr/;pb.h$',
  ]
  coverage_sources = files('tests/support/coverage_dump.cc')
  add_project_link_arguments('--coverage', language : 'cpp')
endif

# Includes are written from the top: "common/id.h", "server/raft/node.h".
root_inc = include_directories('.')

# The least versions are those of Debian 12, the oldest that we test. On a system without apt,
# scripts/setup.sh prints the names and versions from these lines.
threads_dep = dependency('threads')
boost_dep = dependency('boost', version : '>=1.81', include_type : 'system')
nghttp2_dep = dependency('libnghttp2', version : '>=1.52', include_type : 'system')
openssl_dep = dependency('openssl', version : '>=3.0', include_type : 'system')
protobuf_dep = dependency('protobuf', version : '>=3.21', include_type : 'system')
sqlite_dep = dependency('sqlite3', version : '>=3.40', include_type : 'system')
json_dep = dependency('nlohmann_json', version : '>=3.11', include_type : 'system')
cli11_dep = dependency('CLI11', version : '>=2.1', include_type : 'system')
fmt_dep = dependency('fmt', version : '>=9.1', include_type : 'system')
zlib_dep = dependency('zlib', version : '>=1.2', include_type : 'system')
zstd_dep = dependency('libzstd', version : '>=1.5', include_type : 'system')
libyaml_dep = dependency('yaml-0.1', version : '>=0.2.5', include_type : 'system')
utf8proc_dep = dependency('libutf8proc', version : '>=2.6', include_type : 'system')
absl_strings_dep = dependency('absl_strings', version : '>=20220623', include_type : 'system')
absl_time_dep = dependency('absl_time', version : '>=20220623', include_type : 'system')
if is_sanitized  # sanitizers bring their own allocator
  jemalloc_dep = dependency('', required : false)
else
  jemalloc_dep = dependency('jemalloc', version : '>=5.3')
endif

subdir('proto')
subdir('common/precompiled')
subdir('common')
subdir('server')
subdir('ctl')
subdir('scripts/packaging')
if get_option('tests')
  doctest_dep = dependency('doctest', version : '>=2.4', include_type : 'system', required : false)
  if not doctest_dep.found()  # Debian 13 has the header, but no file for pkg-config
    cpp.has_header('doctest/doctest.h', required : true)
    doctest_dep = declare_dependency()
  endif
  subdir('tests')
endif
