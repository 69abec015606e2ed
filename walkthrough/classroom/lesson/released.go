package lesson

// releasedIdentities maps the checksum of each built-in lesson in d44d064 and d4a9d98 to its identity in d4a9d98.
// Those releases stored only the checksum in attempts and submissions, and no copy of the lesson, so nothing else
// shows what such work was for once the prose has changed.
//
// The record is closed: later releases store the identity, and no edit of a lesson needs a change here.
var releasedIdentities = map[string]string{
	// The lessons of d4a9d98, by number.
	"63f8593fc45c3bf3995e5766d9a4a74d1fd4a13bb67a7d3909b35603fb7b9ff0": "ccfcec5425e243432f864cf2959f689b", // 1
	"772c018bba02e3adc0fff2cc17957bc5548e6bdf43e1f8469924d7576f21d80e": "58f84c49b0a0ec4e15512690f3409480", // 2
	"03cf89843f18b8757420a2aa29120c5c15bb7c4a5e230a5225c55b2f61d50d98": "18bb75a3a659de32a8c40937ba31f3db", // 3
	"977e756872cb077e7d2f837fd4969c36fb53807b8c71f5c0d8cee999b011857c": "8f8baf6a7d283382e15b9c6d275747e9", // 4
	"b257dbacee876168b90845463222f6b7ba5bb5b733b2bc795ea1b621761bb4ff": "e89a5339d8cec6919e0a17128f6438c4", // 5
	"65ebc2618f241782d9249eee789ce96842f1cf8ad90d38678821886032e50b83": "f5ecce5090caeb2972edf53b0da9b1f6", // 6
	"1e769e9f3a44813cf6f9b59808c4fd3d067cca144904b23615948dc8ce7c08e3": "f5ed49523d984edd01dd14bba93e84a1", // 7
	"20442521078a9b13d0a35d350a9e629bc80f03c102e2871c97d5c13357c4b254": "ef758aebfcc5e71d2828ddda5d6f72e2", // 8
	"d9610ace5b5c203e12486ec9f1665a76a961d8044cec2bc30216e58962245842": "77e6e2621b34b0d8157e3f2d66283484", // 9
	"72f25c198a4b68c020bdb747dbf22727da7daa230967ce62809b0347501d48a9": "472cbae8aeb4bbb2721c04f38fc626cd", // 10
	"ca3389991b875ee0a1441cce9a52d4981e2cf6e506a826daaf87b780d8fbd8de": "8799337ab602b16404427eef90ad4449", // 11
	"d96c03620985f9365de5cceca12270bb0f24e851ac7ccbb4794d2c1d0a702970": "21b8438a8f82222e3816a96c2f0ffe12", // 12
	"79a12e3adf42ca57350fcfbcc1aeba085cb3e2226deff72683a0d4149b95b0b4": "9ad78e1d0d604e4a7fa57f23b8c75367", // 13
	"848164c39eb6abd070744dd6403c897b5f66382ddb33cd76bf761b26c96c39e9": "8508f1b353cd137452ce686252b901a4", // 14
	"dbba6b5242c23e906ae87957195afcdd1432083fd79ad153a317e905df9dbb01": "aed6bce1091e28dccb3db1192d38b4f7", // 15
	"68c6023e1fcc301d960cdbd044bb836b2dbd8008e068ea91aaa65a7986d72d8a": "91dde44f90fa92b05a999110378ca8f5", // 16
	"50d6042ba7e2a20c72f063ab339ab5897d21a5f08ed31d1abd99255a1b999ca0": "afe0c26a333306bad978460d615aeb5e", // 17
	"8fb4c72af1652a18fc25ec1ebc6f0789cf39c431f1b49d3d29d7fe3fa83b3b85": "9c0a5940110039a4bcae038ac73fbc32", // 18
	"f7c48ce23928f86bf7fc9a8e5ae969bf757295810071875dc09f9c6c10283b79": "27e4c4973277ca2e387f487626fd7620", // 19
	"2c34726715fb90418c8fc887d0d6bae1ec8be2e1c5e1a16477f41b39075a0d00": "41ca64ab895b6c7048bd63296b02d126", // 20
	"cef1c07fe9267e5d5935b80c893ec26efa6225b0da6622f3476731c388b3afb9": "74a5e7d6034b14dcb0c9d84f3c7d8b36", // 21
	"8497ee87c0ef36b25a34a1beb2510454dcdad55920c3c4c2c6fcdd54a52c8aa7": "0ff0773791a5aab5ad280eec19e22f50", // 22
	"aaae668e9aef5abfc9d185ce509e6ac0708adf6f7c5895d64735799e505d1899": "47336c945478203704cb1c761a2cde26", // 23
	"9527d63dd27431effccee6788df050fde02b99de93a32df6b92fa5286647f395": "69fc0e7470cb19c0582adc83ad142cc2", // 24
	"a21bc171c2eb2bd3e51d7312970f27764340c9b03e175cbd27fc4fb6153fe872": "994ae1059de08e1ebe0bec4a46ce48fc", // 25
	"a6d897a181e034c70cedd848b5a5d0ab8078cb3f9d80c08db487a69ba1fed1e0": "98cd90da1779c73ee8a7bebaaeb82fcb", // 26
	"43f6054fbe272a311d7c537e4fedc16335e2562c13cb3239848cc527833fb0d1": "09f8e6344e56e0056254877768f7e478", // 27
	"7327ececf2ca9f30ccd77a0ddec221f2af674305e7c308a46f581b1165b566fb": "780644ed5bc6297df87ddd76c5c67b47", // 28
	"e2dc011225d51886cacefcb435fd31f86b1300463ca7036b47151ed32292f7d5": "cae19b26d0475d657599c93f526442c0", // 29
	"e4445dae381b9b5a429e5de2b23fba10b70db6fe87787ad6fa2056dda4c3f31b": "8586c3b07c78996c8b165d64fadc2ba4", // 30
	"d8403b4c3638a9966ceea6cde16bca4d8c0c85113abeb4a2870ff734e22bb7e1": "d5d797029430190b49ca5eea2462b00f", // 31
	"46f05fceb39d6ef00f5e98c8f401cc0c748ac1182c621503af205102d6aaa528": "38fdd73e3cf0b28241631ea377d5ed46", // 32
	"c628e0a8921f23838606b251cc2c913dbf1ce46fe621b4771fd5d5e5fa373cd9": "7b9fe54c6a07c71e08d9b1925a1b8e4d", // 33
	"7260571abd21e46f1337ddfcc63e9da58909fabc12040af4e40df44fa9b70dbf": "b18ef6186637bfa6e89ef7ee35fd3efb", // 34

	// The lessons that had another text in d44d064. d4a9d98 resumes their attempts, although it has stricter checks
	// in 14 and 19 to 22.
	"cc36580480fbd0b85ae1a156b8d196636f554b450d61f660f61d10b2063c89e9": "ccfcec5425e243432f864cf2959f689b", // 1
	"61ed8ea47bf74ddae2b7bc13e4759aa74d1ff3119ebd8f4e7d4a9941130765cf": "8f8baf6a7d283382e15b9c6d275747e9", // 4
	"b624adf12e58725e164fbbe61db5e3d939e9c868c62d2f41312a73d1a1f4add7": "f5ed49523d984edd01dd14bba93e84a1", // 7
	"7de2635d02f12696d227b914aa1d0067bdf49ca4c2c14252dfa3bb3b94cf2a34": "ef758aebfcc5e71d2828ddda5d6f72e2", // 8
	"a4725451319fbcc980212bed56b62cf37fe9295332773833ae9c6233f0579531": "8799337ab602b16404427eef90ad4449", // 11
	"cc4346f973000a6730584322a9b4b961fd426d1fc73b4c074d78f2db00a9f9ea": "8508f1b353cd137452ce686252b901a4", // 14
	"232299432a5323131688afde19da06a9761875ef90136d79767f976c23c90e55": "27e4c4973277ca2e387f487626fd7620", // 19
	"9b917705f048bdadec843246e7d17f5244edf5397cdd97198db4df9a2801c911": "41ca64ab895b6c7048bd63296b02d126", // 20
	"bc9b885a38f864a051f5d6e093f8a488ea76978b572395cc08f2ec22d51c7f2b": "74a5e7d6034b14dcb0c9d84f3c7d8b36", // 21
	"aae69cdc500740bc00ce27f7732f37de95a56e88586ac17c4a55f3ca358574e8": "0ff0773791a5aab5ad280eec19e22f50", // 22
}

// corrections maps the computed identity of a corrected built-in lesson to the one that it keeps. Each correction
// leaves every saved position valid, and every right answer right.
var corrections = map[string]string{
	"9bd3557b47a028832a7497d4e9e2d8cc": "ccfcec5425e243432f864cf2959f689b", // 1 rejects a CronJob
	"27ceb37b8cd80a201918172159c28d50": "77e6e2621b34b0d8157e3f2d66283484", // 9 ignores a line break in an answer
	"d67f01047350a9d165d837952afc6a28": "21b8438a8f82222e3816a96c2f0ffe12", // 12 ignores a line break in an answer
	"a23916c23aed519a3e9941e6889735f4": "aed6bce1091e28dccb3db1192d38b4f7", // 15 reads the roles before it tries
	"43d6e9bb5e51a1f13eb2514eb7ee6a7b": "91dde44f90fa92b05a999110378ca8f5", // 16 ignores a line break in an answer
	"dc71f3b4591e5a422ccda4852bfe17eb": "27e4c4973277ca2e387f487626fd7620", // 19 rejects a probe of another pod
	"67bfed38173ecb3445bfd615021e0aa4": "472cbae8aeb4bbb2721c04f38fc626cd", // 10 ends a step with generations
	"366a159c394d6ce205c1259ec83ff5a0": "27e4c4973277ca2e387f487626fd7620", // 19 rejects a probe that cannot start
	"bc2b79240fe1eb04f41bc89936a3e93a": "47336c945478203704cb1c761a2cde26", // 23 ends a step with the HPA's behavior
	"bcfb710f041f94436a790943a8175d53": "8586c3b07c78996c8b165d64fadc2ba4", // 30 ends a step with crictl
	"fe112042d65c3a74b52962dbb2c3d575": "38fdd73e3cf0b28241631ea377d5ed46", // 32 rejects a copied snapshot
	"4c8b090a35222f776013ad0989a3cfeb": "f5ecce5090caeb2972edf53b0da9b1f6", // 6 checks the template's labels
	"fc5e337fec2f00cdf5ee7984a8a25670": "69fc0e7470cb19c0582adc83ad142cc2", // 24 checks the template's labels
	"4d395982a556ad84883d1064ca7cc50d": "85eb742730076302ae556829d0000223", // 38 checks the template's labels
	"6173c9519d45ce6cbff1765639d9043e": "7d8e6594d292f889a22e1fefa225aad3", // 39 checks the template's limit
	"9dbc1b1468aa408b3426737013c0c4c1": "b1d6414e99601663f74d6cd8e3c5e78e", // 42 checks what the probes do
	"50879ba1e0e27a504695bc182295ce2c": "80df87fe83da433a515dd01dc04f8ac7", // 44 checks the template's labels
	"296de3928af457f940b7945195fc2a0c": "bdf451fc28b4b219374e5d99872862bd", // 50 checks the template's tolerations
	"051352b7f014157ae82227883da52697": "38fdd73e3cf0b28241631ea377d5ed46", // 32 rejects a copied or late snapshot
	"ffed0cd4bb8ff6bd8b81d093064cc1b8": "b18ef6186637bfa6e89ef7ee35fd3efb", // 34 reads every selector operator
	"654f86f6103f8240057587192059f06a": "e16f24e97a2bd9c6a2fc791821f56a8d", // 37 shows only status and location
	"6897e1799229655149216294927a2f99": "649da37300370dc92f8632a011e07077", // 40 rejects a replaced pod
	"2a8cf2bc07ba312a8315103c507c68de": "1e474c8b33b182f00470f554b4d5457d", // 41 rejects a cached name
	"5a2928a520e334ce5d7f266523be087d": "b6503fef8b8047becc70206eadd53ce2", // 43 accepts a work queue
	"722820f5ae31e4f541ebf191e780973f": "10917092e7c1afd013f107106b3c3f53", // 47 rejects wide rules and pod addresses
	"fccaacdcbfc31f35008392c836157a38": "9143fc41ef304f2728280e96dd8b6fe0", // 49 rejects a pod that evaded admission
	"0c21ffe7e50f04b5b827a99b030d3e3f": "d6c34ff174d8b6031cb58ef33ed04d1a", // 54 checks that the cleanup came first
	"c1ff2d1a7ce8aa50ac75451226838482": "21b8438a8f82222e3816a96c2f0ffe12", // 12 deletes with DELETE
	"2432a4daba3a6cc3be3bf00b05381d42": "58f84c49b0a0ec4e15512690f3409480", // 2 notices a deletion, and another's pod
	"40d7c30ed48ddbe6229549986c7519b5": "d5d797029430190b49ca5eea2462b00f", // 31 rejects listing Secrets
	"6674537adf93cea55f7fcd3ec9efc7a7": "8799337ab602b16404427eef90ad4449", // 11 notices that Ben's changes are gone
	"af2b5ed26df978fbc5d842e45b75c4e4": "7b9fe54c6a07c71e08d9b1925a1b8e4d", // 33 rejects key1 of any provider
	"d013b10bcfb583f18eabb8cdbed08ad5": "f2f50c0e7d989dee408893c6a8e12f34", // 35 rejects naming web
	"2c259cd737b509481f7ef582d9505804": "c899276fea10061511f4a56496a06c8b", // 45 tells port 8080 from 80
	"8f82e235470d2564442f59452bd1f155": "3a7adbc7e9141dc730dca01945e492ee", // 46 checks every path
	"4159963d3ef32ff8f52d9a7c150ea7f2": "b37560a54adc7fc726bcb8dbd9f5ab12", // 48 rejects any other Deployment
	"66d237059697905aeb7fd5399bc90c6f": "bdf451fc28b4b219374e5d99872862bd", // 50 evaluates affinity and tolerations
}

// notRegraded precedes the conditions that a correction has appended to a check's query. The grader does not repeat
// them, so a student whom an earlier release told "Solved" keeps the grade.
const notRegraded = "-- Not regraded:\n"
